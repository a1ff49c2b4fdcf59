/** Decides when a rotated file is closed, and when it is forgotten. */
import type { Millis } from "../../../../base/mod.ts";
import type { Outcome, Report } from "./effects.ts";
import { findJoinEnd } from "./joining.ts";
import { LOG_LIMITS } from "./limits.ts";
import { noticeKey } from "./losses.ts";
import { isLeft, isQuiet, lastEventOf } from "./reading.ts";
import {
  forgetOthers,
  hasOpenLine,
  isFollowed,
  type LogFile,
  type LogSettings,
  type LogState,
} from "./state.ts";

export function retireFiles(settings: LogSettings, state: LogState): Outcome {
  const reports: Report[] = [];
  const files = state.files.flatMap((file, index): LogFile[] => {
    const laterCount = state.files.length - 1 - index;
    if (hasOpenLine(state, file)) return [file];
    if (!isFollowed(file)) return isRemembered(settings, state, file, laterCount) ? [file] : [];
    if (!isOver(settings, state, file, laterCount)) return [file];
    const { backlog, cursor } = file;
    // Removing a file that has no readable record is a repair.
    if (backlog.kind === "unreadable" && (file.isInFolder || cursor.mark.offset > 0)) {
      const text =
        `a rotated file is not read after line ${cursor.mark.lineBreaks}: ${backlog.problem}`;
      reports.push({ kind: "notice", key: noticeKey("unreadable", file), text });
    }
    return [{ ...file, phase: { kind: "finished" } }];
  });
  return { state: forgetOthers(state, files), reports };
}

/** When time alone changes what the follower does. */
export function nextLookAt(settings: LogSettings, state: LogState): Millis {
  const { restMs, lateMs } = LOG_LIMITS;
  const times = state.files.filter(isFollowed).flatMap((file) => {
    const isWaiting = file.backlog.kind !== "none";
    const canEnd = isWaiting || file.movedAt !== undefined || state.openLines.length > 0;
    return [
      ...isWaiting ? [file.changedAt + restMs] : [],
      // The look is planned before the read that shows whether a record waits.
      ...settings.joinMs === undefined ? [] : [findJoinEnd(settings, file)],
      ...canEnd ? [lastEventOf(file) + restMs, lastEventOf(file) + lateMs] : [],
    ];
  });
  return Math.min(...times.filter((at) => at > state.observedAt));
}

function isOver(
  settings: LogSettings,
  state: LogState,
  file: LogFile,
  laterCount: number,
): boolean {
  const { restMs, lateMs, watchedFiles, heldFiles } = LOG_LIMITS;
  const { phase, backlog, info, movedAt } = file;
  if (phase.kind !== "open" || movedAt === undefined) return false;
  if (backlog.kind === "unreadable") return isQuiet(state, file, restMs);
  if (backlog.kind !== "none") return false;
  if ((file.isCompressed && laterCount > 0) || laterCount >= heldFiles / 2) return true;
  // An open handle keeps the disk space of a deleted file.
  if (info.isDeleted) return isLeft(settings, state, file) && isQuiet(state, file, restMs);
  const isWatched = laterCount < watchedFiles &&
    (!isLeft(settings, state, file) || (file.isInFolder && state.atPath !== "nothing"));
  return !isWatched && isQuiet(state, file, lateMs);
}

/** The path to which a pattern has seen the file move needs time to learn that it was read. */
function isRemembered(
  { isMatch }: LogSettings,
  state: LogState,
  file: LogFile,
  laterCount: number,
): boolean {
  const { lateMs, watchedFiles, foreignFiles, heldFiles } = LOG_LIMITS;
  if (laterCount === 0) return true;
  if (file.phase.kind === "foreign") return laterCount < foreignFiles;
  const isRecent = state.observedAt < Math.max(state.startedAt, lastEventOf(file)) + lateMs;
  if (!file.isInFolder) return isMatch && isRecent && laterCount < foreignFiles;
  return laterCount < (isRecent ? heldFiles : watchedFiles);
}
