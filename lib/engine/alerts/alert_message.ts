/** The JSON that `alerts.url` gets. */
import {
  ALERT_LIMITS,
  formatPlace,
  formatProblem,
  groupProblems,
  type Problem,
  type ProblemJson,
  toProblemJson,
  withoutRecordData,
} from "../../base/mod.ts";

export type AlertSender =
  | { readonly cluster: string; readonly node: number }
  | { readonly job: string; readonly host: string; readonly exit_code: number };

export type AlertMessage = AlertSender & {
  /** What Slack and Mattermost show. */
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

export function createAlertMessage(
  sender: AlertSender,
  started: readonly Problem[],
  ended: readonly Problem[],
): AlertMessage {
  const starts = groupProblems(started.map(toAnnounced));
  const ends = groupProblems(ended.map(toAnnounced));
  const problems = [
    ...starts.flat().map((it) => ({ state: "started" as const, ...toProblemJson(it) })),
    ...ends.flat().map((it) => ({ state: "ended" as const, ...toProblemJson(it) })),
  ];
  const lines = [
    ..."job" in sender ? [`${sender.job} on ${sender.host}`] : [],
    ...starts.flatMap((group) => [
      `${group[0].effect}: ${group[0].code}`,
      ...listFirst(group, formatProblem),
      `  remedy: ${group[0].remedy}`,
    ]),
    ...ends.flatMap((group) => [`ended: ${group[0].code}`, ...listFirst(group, formatPlace)]),
  ];
  const block = shorten(lines.map(toInertText).join("\n"), ALERT_LIMITS.chatLength);
  return {
    text: `${formatTitle(sender, started.length, ended.length)}\n\`\`\`\n${block}\n\`\`\``,
    ...sender,
    problems: problems.slice(0, ALERT_LIMITS.perMessage),
    omitted: Math.max(0, problems.length - ALERT_LIMITS.perMessage),
  };
}

function formatTitle(sender: AlertSender, startedCount: number, endedCount: number): string {
  if ("job" in sender) return `Conveyor job failed with exit code ${sender.exit_code}`;
  const counts = ([[startedCount, "started"], [endedCount, "ended"]] as const)
    .filter(([count]) => count > 0)
    .map(([count, verb]) => `${count} ${count === 1 ? "problem" : "problems"} ${verb}`);
  return `Conveyor cluster ${sender.cluster || "(not formed)"}: ${counts.join(", ")}${
    startedCount > 0 ? '; "get problems" has the details' : ""
  }`;
}

function listFirst(group: readonly Problem[], format: (problem: Problem) => string): string[] {
  const lines = group.slice(0, ALERT_LIMITS.chatLinesPerCode).map((it) => `  ${format(it)}`);
  const restCount = group.length - lines.length;
  return restCount === 0 ? lines : [...lines, `  and ${restCount} more`];
}

/** Slack reads `<…>` and makes links of addresses even in a code block, and a backtick would end the block. */
function toInertText(line: string): string {
  return line
    .replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ")
    .replaceAll(/[<>`&]/g, (character) => LOOKALIKES[character] ?? "")
    .replaceAll(/@|:(?=\/\/)|\](?=\()|\.(?=\p{L}{2})/gu, `$&${ZERO_WIDTH_SPACE}`);
}

function shorten(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).toWellFormed()}…`;
}
