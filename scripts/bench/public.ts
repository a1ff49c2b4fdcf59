/** Jobs on public records, whose shapes no part of the program is tuned to. */
import type { Bench } from "./bench.ts";
import { benchOf } from "./job_bench.ts";
import type { Job } from "./pipelines/job.ts";
import { createPublicJob } from "./public/public_job.ts";
import { JOB_KINDS, type RecordSet } from "./public/record_set.ts";
import { RECORD_SETS } from "./public/record_sets.ts";

function jobsOf(set: RecordSet): Job[] {
  return JOB_KINDS.map((kind) => createPublicJob(set, kind));
}

export const publicRecords: Bench = benchOf(
  "public",
  "once on public records from npm, file to file",
  RECORD_SETS.flatMap(jobsOf),
);

/** Each set, and each of its jobs, by itself. */
export const publicParts: readonly Bench[] = RECORD_SETS.flatMap((set) => [
  benchOf(`public:${set.name}`, set.title, jobsOf(set)),
  ...jobsOf(set).map((job) => benchOf(`public:${job.name}`, job.title, [job])),
]);
