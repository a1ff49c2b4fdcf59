import { ConveyorError } from "../../../base/mod.ts";
import type { Job, ReplicatedState, Run } from "../../../cluster/state/mod.ts";
import { requireId } from "../rpc/validation.ts";

/** Throws `invalid_argument` or `not_found`. */
export function requireJob({ jobs, pipelines }: ReplicatedState, jobId: string): Job {
  const job = jobs.get(requireId("job_id", jobId));
  if (job !== undefined) return job;
  const hint = pipelines.get(jobId) === undefined ? "" : "; a pipeline has that name";
  throw new ConveyorError("not_found", `job ${JSON.stringify(jobId)} not found${hint}`);
}

/** Returns the history and the current run, the oldest first. */
export function runsOf({ history, current }: Job): readonly Run[] {
  return current === undefined ? history : [...history, current];
}
