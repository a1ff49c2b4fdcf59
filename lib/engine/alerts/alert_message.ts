/** The text and the JSON of a message. */
import { Buffer } from "node:buffer";
import {
  ALERT_LIMITS,
  formatPlace,
  formatProblem,
  groupProblems,
  type Millis,
  type Problem,
  type ProblemJson,
  remedyOf,
  toProblemJson,
  withoutRecordData,
} from "../../base/mod.ts";

export type AlertSender =
  | { readonly cluster: string; readonly node: number }
  | { readonly job: string; readonly host: string; readonly exit_code: number };

/** What one request says. The problems have the form of `toAnnounced`. */
export type Announcement = {
  readonly sender: AlertSender;
  readonly started: readonly Problem[];
  readonly ended: readonly Problem[];
  readonly wall: Millis;
};

export type AlertMessage = AlertSender & {
  /** A chat that takes the webhooks of Slack shows this field. */
  readonly text: string;
  readonly problems: readonly (ProblemJson & { readonly state: "started" | "ended" })[];
  /** The number of problems beyond the limit of a message. */
  readonly omitted: number;
};

const ZERO_WIDTH_SPACE = "\u200b";
const LOOKALIKES: Readonly<Record<string, string>> = { "<": "‹", ">": "›", "`": "'", "&": "＆" };

/** The form in which a problem leaves the cluster. */
export function toAnnounced(problem: Problem): Problem {
  const { text, ...rest } = withoutRecordData(problem);
  return { ...rest, key: undefined, text: shorten(text, ALERT_LIMITS.textLength) };
}

export function createAlertMessage(announcement: Announcement): AlertMessage {
  const { sender, started, ended } = announcement;
  const toJson = (all: readonly Problem[], state: "started" | "ended") =>
    groupProblems(all).flat().map((it) => ({ state, ...toProblemJson(it) }));
  const problems = [...toJson(started, "started"), ...toJson(ended, "ended")];
  return {
    text: formatChatText(announcement),
    ...sender,
    problems: problems.slice(0, ALERT_LIMITS.perMessage),
    omitted: Math.max(0, problems.length - ALERT_LIMITS.perMessage),
  };
}

/** The title, and the details in a code block. */
export function formatChatText(
  announcement: Announcement,
  maxBytes: number = ALERT_LIMITS.chatBytes,
): string {
  const head = `${formatTitle(announcement)}\n\`\`\`\n`;
  const tail = "\n```";
  return head + formatDetails(announcement, maxBytes - Buffer.byteLength(head + tail)) + tail;
}

/** The title has no text of a user. */
export function formatTitle({ sender, started, ended }: Announcement): string {
  if ("job" in sender) return `Conveyor job failed with exit code ${sender.exit_code}`;
  const counts = ([[started.length, "started"], [ended.length, "ended"]] as const)
    .filter(([count]) => count > 0)
    .map(([count, verb]) => `${count} ${count === 1 ? "problem" : "problems"} ${verb}`);
  return `Conveyor cluster ${sender.cluster || "(not formed)"}: ${counts.join(", ")}${
    started.length > 0 ? '; "get problems" has the details' : ""
  }`;
}

export function formatDetails({ sender, started, ended }: Announcement, maxBytes: number): string {
  const lines = [
    ..."job" in sender ? [`${sender.job} on ${sender.host}`] : [],
    ...groupProblems(started).flatMap((group) => [
      `${group[0].effect}: ${group[0].code}`,
      ...listFirst(group, formatProblem),
      `  remedy: ${remedyOf(group)}`,
    ]),
    ...groupProblems(ended).flatMap((group) => [
      `ended: ${group[0].code}`,
      ...listFirst(group, formatPlace),
    ]),
  ];
  return shortenToBytes(lines.map(toInertText).join("\n"), maxBytes);
}

/** Cuts between two characters. */
export function shortenToBytes(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text;
  const room = new Uint8Array(maxBytes - Buffer.byteLength("…"));
  return `${text.slice(0, new TextEncoder().encodeInto(text, room).read)}…`;
}

function listFirst(group: readonly Problem[], format: (problem: Problem) => string): string[] {
  const lines = group.slice(0, ALERT_LIMITS.chatLinesPerCode).map((it) => `  ${format(it)}`);
  const restCount = group.length - lines.length;
  return restCount === 0 ? lines : [...lines, `  and ${restCount} more`];
}

/** Slack reads `<…>` and makes links of addresses even in a code block, and a backtick would end the block. */
export function toInertText(line: string): string {
  return line
    .replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ")
    .replaceAll(/[<>`&]/g, (character) => LOOKALIKES[character] ?? "")
    .replaceAll(/@|:(?=\/\/)|\](?=\()|\.(?=\p{L}{2})/gu, `$&${ZERO_WIDTH_SPACE}`);
}

function shorten(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).toWellFormed()}…`;
}
