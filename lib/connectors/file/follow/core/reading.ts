/** Decides which file is read next, and whether its end is the end of a record. */
import type { Millis } from "../../../../base/mod.ts";
import { LOG_LIMITS } from "./limits.ts";
import { type Ending, isFollowed, type LogFile, type LogSettings, type LogState } from "./state.ts";

export type ReadTask = {
  /** `rest` reads the buffer of a cut file, and `open_line` ends a container's line that lacks its last part. */
  readonly kind: "file" | "rest" | "open_line";
  readonly file: LogFile;
  readonly ending: Ending;
};

/** The oldest file with something to read comes first. No file waits for lines that may yet come. */
export function nextRead(settings: LogSettings, state: LogState): ReadTask | undefined {
  const { files, series, openLines } = state;
  if (files.some(({ phase }) => phase.kind === "missing")) return undefined;
  const resumed = files.filter(({ key }) => series?.isResumed && key === series.key);
  for (const file of [...resumed, ...files]) {
    const { phase, backlog } = file;
    if (phase.kind === "cut") {
      const isComplete = backlog.kind === "partial" && backlog.ending !== "growing";
      return { kind: "rest", file, ending: isComplete ? "final" : "growing" };
    }
    if (phase.kind !== "open" || backlog.kind === "none" || backlog.kind === "unreadable") continue;
    const isAtGap = file.followsGap && file.cursor.mark.offset === 0;
    if (isAtGap && openLines.length > 0) return { kind: "open_line", file, ending: "final" };
    const ending = endingOf(settings, state, file);
    if (backlog.kind === "unread" || backlog.ending !== ending) {
      return { kind: "file", file, ending };
    }
  }
  const file = files.at(-1);
  if (file === undefined || openLines.length === 0) return undefined;
  const isOver = settings.lifetime === "single" || !isFollowed(file) ||
    isQuiet(state, file, file.info.isDeleted ? LOG_LIMITS.restMs : LOG_LIMITS.lateMs);
  return isOver ? { kind: "open_line", file, ending: "final" } : undefined;
}

export function endingOf(settings: LogSettings, state: LogState, file: LogFile): Ending {
  if (file.isCompressed) return "final";
  if (isQuiet(state, file, LOG_LIMITS.restMs) && isLeft(settings, state, file)) return "final";
  return state.observedAt >= file.changedAt + LOG_LIMITS.restMs ? "resting" : "growing";
}

/** Until a later file has content, the writer may still use this one. */
export function isLeft(
  { isMatch }: LogSettings,
  { files, atPath }: LogState,
  file: LogFile,
): boolean {
  if (file.movedAt === undefined) return false;
  return (isMatch && atPath !== "file") ||
    files.slice(files.indexOf(file) + 1).some(({ info }) => info.size > 0);
}

export function isQuiet({ observedAt }: LogState, file: LogFile, spanMs: Millis): boolean {
  return observedAt >= lastEventOf(file) + spanMs;
}

export function lastEventOf({ changedAt, movedAt = -Infinity }: LogFile): Millis {
  return Math.max(changedAt, movedAt);
}
