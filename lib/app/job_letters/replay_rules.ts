/** The run of a replay has `--force`, so the request gets the checks of `once --replay`. */
import { ConveyorError } from "../../base/mod.ts";
import { type Job, jobIdOf } from "../../cluster/state/mod.ts";
import type { DeadLetterFilter } from "../../engine/mod.ts";
import { findReplaceConflict } from "../../engine/catalog/mod.ts";

type Request = Pick<DeadLetterFilter, "isForced" | "needsCommit"> & {
  readonly hasCorrections: boolean;
};

/** Throws `failed_precondition` if the dead letters of the job cannot be replayed like this. */
export async function checkReplay(job: Job, request: Request): Promise<void> {
  const problem = await findProblem(job, request);
  if (problem === undefined) return;
  throw new ConveyorError("failed_precondition", `job ${JSON.stringify(jobIdOf(job))}: ${problem}`);
}

async function findProblem(job: Job, request: Request): Promise<string | undefined> {
  const { pipeline, traits } = job.spec;
  const syncs = pipeline.stages.some(({ config }) => config.get("sync") === "true");
  if (traits.replaces || syncs || findReplaceConflict([pipeline], false) !== undefined) {
    const range = traits.usesPeriod ? " --from … --to …" : "";
    return "its runs replace or sync their target, so its dead letters cannot be replayed; " +
      `correct the input or the job, then use "run job ${pipeline.id}${range}"`;
  }
  if (request.needsCommit && !hasFinishedInput(job)) {
    return "its last run has not finished, so the next attempt can read these records again; " +
      "wait for a run that finishes, or leave out --committed";
  }
  // A node needs the code of loads for nothing else.
  const { judgeReplay } = await import("../../loads/mod.ts");
  const { readsSource, hazard } = judgeReplay([pipeline], pipeline, traits.continues);
  if (readsSource && request.hasCorrections) {
    return "a replay reads the rows from the source again, and would ignore a correction; " +
      "correct them in the source, then replay without one";
  }
  if (hazard === undefined || request.isForced) return undefined;
  return `${hazard}; discard the dead letters whose key has had a later record, then add --force`;
}

function hasFinishedInput({ current, result }: Job): boolean {
  if (current !== undefined && current.trigger !== "replay") return false;
  return result?.status !== "failed" && result?.status !== "cancelled";
}
