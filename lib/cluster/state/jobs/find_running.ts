import { type CommandRefusal, quote, refuse } from "../command.ts";
import type { Attempt, Run } from "./run.ts";

/** Returns the run if the attempt is still its current one. */
export function findRunning(
  run: Run | undefined,
  { jobId, attemptId }: { readonly jobId: string; readonly attemptId: string },
): (Run & { readonly attempt: Attempt }) | CommandRefusal {
  if (run?.attempt?.id === attemptId) return { ...run, attempt: run.attempt };
  return refuse("aborted", `attempt ${attemptId} of job ${quote(jobId)} has ended`);
}
