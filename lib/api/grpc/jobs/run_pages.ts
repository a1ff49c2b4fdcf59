/** Pages of the runs of several jobs, the newest first. */
import { invalidArgument } from "../../../base/mod.ts";
import { type Job, jobIdOf, type Run } from "../../../cluster/state/mod.ts";
import { runsOf } from "./find_job.ts";

export type JobRun = { readonly job: Job; readonly run: Run };

/** The place of a run in the list. It stays valid when the history drops that run. */
type Position = { readonly revision: number; readonly number: number; readonly jobId: string };

export function selectRuns(
  jobs: readonly Job[],
  after: string,
  limit: number,
): { readonly runs: readonly JobRun[]; readonly next: string } {
  const last = after === "" ? undefined : parsePosition(after);
  const isListed = (it: JobRun): boolean => !last || compare(positionOf(it), last) > 0;
  const byPosition = (a: JobRun, b: JobRun): number => compare(positionOf(a), positionOf(b));
  // Only the jobs with the newest runs can reach the page, so the others are not sorted.
  const found = jobs
    .flatMap((job) => {
      const run = runsOf(job).findLast((run) => isListed({ job, run }));
      return run === undefined ? [] : { job, run };
    })
    .sort(byPosition).slice(0, limit + 1)
    .flatMap(({ job }) => runsOf(job).map((run) => ({ job, run })).filter(isListed))
    .sort(byPosition);
  const end = found.length > limit ? found[limit - 1] : undefined;
  return { runs: found.slice(0, limit), next: end ? formatPosition(positionOf(end)) : "" };
}

function positionOf({ job, run }: JobRun): Position {
  return { revision: run.openedRevision, number: run.number, jobId: jobIdOf(job) };
}

function compare(a: Position, b: Position): number {
  const byId = Number(a.jobId > b.jobId) - Number(a.jobId < b.jobId);
  return b.revision - a.revision || b.number - a.number || byId;
}

function formatPosition({ revision, number, jobId }: Position): string {
  return `${revision}.${number}.${jobId}`;
}

function parsePosition(text: string): Position {
  const [, revision, number, jobId] = /^(\d+)\.(\d+)\.(.+)$/s.exec(text) ?? [];
  if (jobId !== undefined) return { revision: Number(revision), number: Number(number), jobId };
  throw invalidArgument([{ path: "after", message: "must be `next` of the previous page" }]);
}
