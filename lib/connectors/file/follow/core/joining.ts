/** Decides when a record of `multiline` stops waiting for its next line. */
import type { Millis } from "../../../../base/mod.ts";
import { NO_NEXT_LINE } from "../../../../formats/file_text.ts";
import { findDueTime } from "../../../../formats/lines/multiline.ts";
import {
  type Backlog,
  isFollowed,
  type LogFile,
  type LogSettings,
  type LogState,
} from "./state.ts";

export function isJoining(backlog: Backlog): boolean {
  return backlog.kind === "partial" && backlog.waitsFor === NO_NEXT_LINE.waitsFor;
}

/** Returns when the last record of a file is complete. A job that no run continues does not wait. */
export function findJoinEnd({ joinMs = 0, lifetime }: LogSettings, file: LogFile): Millis {
  if (lifetime === "single") return -Infinity;
  return findDueTime(joinMs, file.joiningSinceAt ?? Infinity, file.changedAt);
}

/** Whether no file of a container has grown for the timeout. No look is planned for a finished one. */
export function hasTimedOut(settings: LogSettings, { files, observedAt }: LogState): boolean {
  return files.filter(isFollowed).every((it) => observedAt >= findJoinEnd(settings, it));
}
