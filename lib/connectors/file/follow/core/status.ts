/** What the state of a log means for its stage. */
import { isJoining } from "./joining.ts";
import { LOG_LIMITS } from "./limits.ts";
import { isLeft } from "./reading.ts";
import { isFollowed, type LogSettings, type LogState } from "./state.ts";

export type LogStatus = {
  /** Why the log cannot be read. */
  readonly problem: string | undefined;
  /** Why the text at the end of a file is not delivered. */
  readonly warning: string | undefined;
  /** Whether a few seconds can still give records without any new input. */
  readonly isSettling: boolean;
};

export function statusOf(settings: LogSettings, state: LogState): LogStatus {
  const { name, isMatch, lifetime } = settings;
  const isAbsent = state.atPath === "nothing" && !isMatch &&
    state.files.every(({ phase }) => phase.kind !== "open");
  let problem = isAbsent ? `${name} does not exist` : undefined;
  let warning: string | undefined;
  let isSettling = state.openLines.some(({ waitsFor }) => waitsFor !== "part");
  for (const file of state.files.filter(isFollowed)) {
    const { backlog, cursor, changedAt } = file;
    const isAtRest = lifetime !== "endless" || state.observedAt >= changedAt + LOG_LIMITS.restMs;
    if (backlog.kind === "unread" || backlog.kind === "none") continue;
    if (isJoining(backlog) || isLeft(settings, state, file)) isSettling = true;
    else if (backlog.kind === "unreadable") {
      // A file that is still being copied is no problem.
      if (isAtRest || !backlog.isIncomplete) problem = backlog.problem;
    } else if (isAtRest && backlog.waitsFor !== "") {
      warning = `${name}:${cursor.mark.lineBreaks + 1}: waiting for ${backlog.waitsFor}`;
    }
  }
  return { problem, warning, isSettling };
}

/** A compressed file counts whole until its end is read, since its offsets are those of the text. */
export function countUnreadBytes({ files }: LogState): number {
  return files.filter((it) => isFollowed(it) && it.backlog.kind === "unread")
    .map(({ info, cursor, isCompressed }) => info.size - (isCompressed ? 0 : cursor.mark.offset))
    .reduce((sum, bytes) => sum + Math.max(0, bytes), 0);
}
