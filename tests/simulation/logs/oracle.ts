/** Compares what the source has delivered and reported with what was written. It reads no position. */
import { LOG_LIMITS } from "../../../lib/connectors/file/follow/core/mod.ts";
import type { Delivery, Report, SourceHost } from "./host.ts";
import type { Generation } from "./log_files.ts";
import type { Fault, Scenario } from "./scenario.ts";
import { findMisplaced, findOverdue } from "./traces.ts";
import { BANNER, type Line, type LogWriters } from "./writers.ts";

export const LOG_CHECKS = {
  whole: "each record is a whole line",
  once: "only a crash repeats a line",
  order: "lines keep their order",
  joined: "a trace is one record, unless a pause or a rotation parts it",
  prompt: "the last record arrives after its timeout",
  silent: "a lost line has a notice",
  avoidable: "a line is lost only if the source could not read it",
  needless: "a notice has a cause",
  healthy: "the source neither fails, stalls nor warns",
  handles: "a stopped source has no open file",
} as const;

export type Violation = { readonly check: string; readonly detail: string };

/** A time in which the source did not run. */
export type Outage = { readonly fault: Fault; readonly from: number; readonly to: number };

export type History = {
  readonly scenario: Scenario;
  readonly logs: readonly LogWriters[];
  readonly host: SourceHost;
  readonly outages: readonly Outage[];
  /** Counts what a run has covered. */
  readonly count: (name: string) => void;
};

/** Within this time, a running source has seen a file. */
const NOTICED_MS = 2_500;
const LONE_FILE = /is read as a log of its own/;

export function* judge(history: History): Generator<Violation> {
  const { host, logs, scenario } = history;
  const deliveries = scenario.isExactlyOnce
    ? withoutKnownNumbers(host.deliveries)
    : host.deliveries;
  const written = new Set([BANNER, ...logs.flatMap(({ lines }) => lines.map(({ text }) => text))]);
  const byText = Map.groupBy(deliveries, ({ text }) => text);
  const broken = deliveries.find(({ text }) => !written.has(text));
  // A line that a crash has left uncommitted is read again, from the files that still exist.
  const isFinal = (it: Delivery): boolean => it.isCommitted || host.notices.size === 0;
  const isSplit = ({ files, text }: Line): boolean =>
    files.size > 1 && !byText.get(text)?.some(isFinal);
  if (
    broken !== undefined && !hasLoneFile(host) &&
    !logs.some(({ lines }) => lines.some((it) => isSplit(it) || it.isErased))
  ) {
    yield { check: LOG_CHECKS.whole, detail: broken.text.slice(0, 60) };
  }
  const bannerCount = logs.reduce((sum, it) => sum + it.bannerCount, 0);
  for (const [text, copies] of byText) {
    const counted = copies.filter((it) => it.isCommitted || scenario.isExactlyOnce);
    if (!written.has(text) || counted.length <= (text === BANNER ? bannerCount : 1)) continue;
    yield { check: LOG_CHECKS.once, detail: text.slice(0, 12) };
  }
  if (host.notices.size === 0 && (byText.get(BANNER)?.length ?? 0) < bannerCount) {
    yield { check: LOG_CHECKS.silent, detail: BANNER };
  }
  for (const log of logs) {
    yield* judgeOrder(log, deliveries, scenario);
    yield* judgeLosses(log, byText, history);
    for (const { text } of findMisplaced(log.lines, byText, scenario, history.count)) {
      yield { check: LOG_CHECKS.joined, detail: text.slice(0, 16) };
    }
    const overdue = findOverdue(log.lines, byText, scenario);
    if (overdue) yield { check: LOG_CHECKS.prompt, detail: overdue.text.slice(0, 16) };
  }
  const problem = host.errors[0] ??
    host.warnings.find(({ text }) => !isExpected(text, scenario))?.text;
  if (problem !== undefined) yield { check: LOG_CHECKS.healthy, detail: problem };
}

function isExpected(warning: string, scenario: Scenario): boolean {
  const { style, delay } = scenario;
  // Until the log is truncated, its copy looks like a backup.
  if (/equals the first \d+ bytes/.test(warning)) return style === "copytruncate";
  if (LONE_FILE.test(warning)) return scenario.format === "container" && scenario.path === "*.log*";
  if (/is read from its start/.test(warning)) return hasStaleCopy(scenario);
  const hasLongPause = delay?.event === "rest of a line" && delay.ms > LOG_LIMITS.restMs;
  return hasLongPause && /waiting for the end of the line/.test(warning);
}

/** Whether the source has warned that lines at the ends of a rotated file can arrive in parts. */
function hasLoneFile({ warnings }: SourceHost): boolean {
  return warnings.some(({ text }) => LONE_FILE.test(text));
}

/** Whether the first copy is too old at its truncation to be searched for. */
function hasStaleCopy({ delay }: Scenario): boolean {
  return delay?.event === "truncation" && delay.ms > LOG_LIMITS.copyMs;
}

function withoutKnownNumbers(deliveries: readonly Delivery[]): Delivery[] {
  const last = new Map<number, Delivery>();
  return deliveries.filter((it) => {
    const { sequence = 0n, record } = last.get(it.partition) ?? {};
    return (it.sequence > sequence || it.record === record) && last.set(it.partition, it);
  });
}

function* judgeOrder(
  { lines }: LogWriters,
  deliveries: readonly Delivery[],
  { hasLateWriter, style, delay, multiline }: Scenario,
): Generator<Violation> {
  const hasOneWriter = !hasLateWriter && delay?.event !== "late line";
  // A single writer finishes the old file first, so its late lines are in order too.
  const ordered = lines.filter((it) => !it.isLate || hasOneWriter)
    // A line that a truncation has parted from its line break arrives when its file is quiet.
    .filter((it) => style !== "copytruncate" || (it.files.size === 1 && !it.isErased));
  const ranks = new Map(ordered.map(({ text }, rank) => [text, rank]));
  const last = new Map<string, number>();
  for (const { text, partition, isCommitted } of deliveries) {
    const rank = ranks.get(text);
    if (rank === undefined || !isCommitted) continue;
    // A record that waits for its next line lets the other stream pass.
    const key = `${partition} ${multiline ? ordered[rank]!.stream : ""}`;
    if (rank < (last.get(key) ?? 0)) {
      yield { check: LOG_CHECKS.order, detail: text.slice(0, 12) };
    }
    last.set(key, rank);
  }
}

function* judgeLosses(
  { lines, files }: LogWriters,
  byText: ReadonlyMap<string, readonly Delivery[]>,
  { host, outages, scenario, count }: History,
): Generator<Violation> {
  const notices = [...host.notices.values()].filter(({ text }) => text.includes(`/${files.stem}`));
  // With `multiline`, a record of one stream can still wait in a file that the other has left.
  const streams = [...Map.groupBy(lines, (it) => scenario.multiline && it.stream).values()];
  /** When a line of a later file was first committed. */
  const passedAt = ({ index }: Generation): number =>
    Math.max(...streams.map((own) =>
      Math.min(
        ...own.filter((it) => it.files.values().every((file) => file.index > index))
          .map(({ text }) => byText.get(text)?.find((it) => it.isCommitted)?.at ?? Infinity),
      )
    ));
  const hasOutage = (from: number, to: number): boolean =>
    outages.some((it) => it.to + NOTICED_MS >= from && it.from <= to);
  const wasRestarted = ({ bornAt }: Generation): boolean =>
    outages.some((it) => it.fault !== "pause" && it.to >= bornAt);
  /** Whether the file was gone before the source could know its end and its successor. */
  const isInDoubt = (file: Generation): boolean => {
    const { bornAt, rotatedAt = 0, goneAt = Infinity } = file;
    const next = scenario.delay?.event === "new file"
      ? files.generations[file.index + 1]
      : undefined;
    const isQuick = goneAt - (next?.bornAt ?? rotatedAt) < NOTICED_MS &&
      scenario.style !== "removal";
    return goneAt < passedAt(file) && (isQuick || hasOutage(bornAt, passedAt(file)));
  };
  /** Less than two lines do not identify a copy, so only the file before it shows that none is missing. */
  const isUnproven = (file: Generation): boolean => {
    const { index, rotatedAt = 0, isCompressed } = file;
    const isCopy = isCompressed || scenario.style === "copytruncate" || !scenario.hasBirthTimes;
    const known = lines.filter(({ files, text, isErased }) =>
      files.has(file) && !isErased &&
      byText.get(text)?.some((it) => it.isCommitted && it.at < rotatedAt)
    );
    const { goneAt = index === 0 ? 0 : Infinity } = files.generations[index - 1] ?? {};
    return isCopy && known.length < 2 && goneAt < passedAt(file);
  };
  const causes = files.generations.filter((it) => isInDoubt(it) || isUnproven(it));
  if (hasStaleCopy(scenario)) causes.push(files.generations[0]!);
  // `app-1.log` can be another program's log, unless the source has seen its own file get such a name.
  const hasUnknownNames = scenario.style === "log4j" && isInDoubt(files.generations[0]!);
  for (const line of lines) {
    if (line.isLate) count("late lines");
    if (line.files.size > 1 && byText.has(line.text)) count("lines joined over a rotation");
    if (byText.has(line.text)) continue;
    const own = [...line.files];
    const detail = line.text.slice(0, 12);
    causes.push(own[0]!);
    const isGoneInStop = own.some((it) => it.goneAt !== undefined && wasRestarted(it));
    if (line.isErased || line.isUnwatched || (line.isLate && isGoneInStop)) {
      count("losses that nothing shows");
      continue;
    }
    if (own.length > 1 && hasLoneFile(host)) {
      count("lines in parts, with a warning");
      continue;
    }
    count("lost lines");
    const isCut = own.length > 1 && (scenario.style === "copytruncate" || isGoneInStop);
    if (!notices.some(({ at }) => at >= (own[0]!.rotatedAt ?? Infinity))) {
      yield { check: LOG_CHECKS.silent, detail };
    } else if (!isCut && !hasUnknownNames && !own.some(isInDoubt)) {
      yield { check: LOG_CHECKS.avoidable, detail };
    }
  }
  const hasCause = ({ at }: Report, rank: number): boolean =>
    rank < 2 * causes.filter(({ rotatedAt = Infinity }) => rotatedAt <= at).length;
  const needless = notices.sort((a, b) => a.at - b.at).find((it, rank) => !hasCause(it, rank));
  if (needless !== undefined) yield { check: LOG_CHECKS.needless, detail: needless.text };
}
