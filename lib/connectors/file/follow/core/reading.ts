/** Decides which file is read next, and whether its end is the end of a record. */
import type { Millis } from "../../../../base/mod.ts";
import { findJoinEnd, hasTimedOut } from "./joining.ts";
import { LOG_LIMITS } from "./limits.ts";
import {
  type Ending,
  isFollowed,
  type LogFile,
  type LogSettings,
  type LogState,
  type OpenLine,
} from "./state.ts";

export type ReadTask =
  & { readonly file: LogFile; readonly ending: Ending }
  & (
    /** `rest` reads the buffer of a cut file. */
    | { readonly kind: "file" | "rest" }
    /** Ends a container's record without a further entry. */
    | { readonly kind: "open_line"; readonly stream: string }
  );

/** The oldest file with something to read comes first. No file waits for lines that may yet come. */
export function nextRead(settings: LogSettings, state: LogState): ReadTask | undefined {
  const { files, series, openLines } = state;
  if (files.some(({ phase }) => phase.kind === "missing")) return undefined;
  const resumed = files.filter(({ key }) => series?.isResumed && key === series.key);
  const due = openLines.find(({ waitsFor }) => waitsFor === "nothing");
  // A new series would give other numbers to the records that a sink has from the resumed one.
  if (due !== undefined && !series?.isResumed) return endLine(due, findLastRead(state));
  for (const file of [...resumed, ...files]) {
    const { phase, backlog } = file;
    if (phase.kind === "cut") {
      const isComplete = backlog.kind === "partial" && backlog.ending !== "growing";
      return { kind: "rest", file, ending: isComplete ? "final" : "growing" };
    }
    if (phase.kind !== "open" || backlog.kind === "none" || backlog.kind === "unreadable") continue;
    const isAtGap = file.followsGap && file.cursor.mark.offset === 0;
    if (isAtGap && openLines.length > 0) return endLine(openLines[0], file);
    const ending = endingOf(settings, state, file);
    if (backlog.kind === "unread" || backlog.ending !== ending) {
      return { kind: "file", file, ending };
    }
  }
  const file = files.at(-1);
  if (file === undefined || openLines.length === 0) return undefined;
  const isOver = settings.lifetime === "single" || !isFollowed(file) ||
    isQuiet(state, file, file.info.isDeleted ? LOG_LIMITS.restMs : LOG_LIMITS.lateMs);
  if (isOver) return endLine(openLines[0], findLastRead(state));
  if (!hasTimedOut(settings, state)) return undefined;
  return endLine(openLines.find(({ waitsFor }) => waitsFor !== "part"), findLastRead(state));
}

/** An ended line is numbered in a file, which a restart then reads first. A later file would pass the rest of this one. */
function findLastRead({ files }: LogState): LogFile {
  return files.findLast(({ cursor }) => cursor.mark.offset > 0) ?? files.at(-1) as LogFile;
}

function endLine(line: OpenLine | undefined, file: LogFile): ReadTask | undefined {
  return line && { kind: "open_line", stream: line.stream, file, ending: "final" };
}

export function endingOf(settings: LogSettings, state: LogState, file: LogFile): Ending {
  if (file.isCompressed) return "final";
  if (isQuiet(state, file, LOG_LIMITS.restMs) && isLeft(settings, state, file)) return "final";
  if (settings.joinMs !== undefined) {
    const isOver = state.observedAt >= findJoinEnd(settings, file) || hasSuccessor(state, file);
    return isOver ? "resting" : "growing";
  }
  return state.observedAt >= file.changedAt + LOG_LIMITS.restMs ? "resting" : "growing";
}

/** Until a later file has content, the writer may still use this one. */
export function isLeft({ isMatch }: LogSettings, state: LogState, file: LogFile): boolean {
  if (file.movedAt === undefined) return false;
  return (isMatch && state.atPath !== "file") || hasSuccessor(state, file);
}

function hasSuccessor({ files }: LogState, file: LogFile): boolean {
  return files.slice(files.indexOf(file) + 1).some(({ info }) => info.size > 0);
}

export function isQuiet({ observedAt }: LogState, file: LogFile, spanMs: Millis): boolean {
  return observedAt >= lastEventOf(file) + spanMs;
}

export function lastEventOf({ changedAt, movedAt = -Infinity }: LogFile): Millis {
  return Math.max(changedAt, movedAt);
}
