import { type Job, jobIdOf, type Run } from "../../cluster/state/mod.ts";
import type { MetricFamilies } from "./metric_families.ts";

/** Each node reports all jobs. The label is `pipeline`, as in their problems, since Prometheus sets `job` itself. */
export function addJobMetrics(families: MetricFamilies, listJobs: () => readonly Job[]): void {
  const add = (name: string, help: string, valueOf: (job: Job) => number | undefined): void =>
    families.gauge({
      name: `conveyor_job_${name}`,
      help,
      labels: ["pipeline"],
      read: () =>
        listJobs().flatMap((job) => {
          const value = valueOf(job);
          return value === undefined ? [] : [[{ pipeline: jobIdOf(job) }, value] as const];
        }),
    });
  const lastRun = ({ history, result }: Job): Run | undefined =>
    history.findLast(({ number }) => number === result?.number);
  add(
    "running",
    "1 while an attempt of the job is running.",
    (job) => Number(job.current?.status === "running"),
  );
  add(
    "last_run_succeeded",
    "1 if the last run of the job has succeeded, otherwise 0.",
    ({ result }) => result && Number(result.status === "succeeded"),
  );
  add(
    "last_run_timestamp_seconds",
    "When the last run of the job ended.",
    ({ result }) => result && result.at / 1_000,
  );
  add("last_run_duration_seconds", "Duration of the last attempt of that run.", (job) => {
    const { startedAt, endedAt } = lastRun(job) ?? {};
    return startedAt === undefined || endedAt === undefined
      ? undefined
      : (endedAt - startedAt) / 1_000;
  });
  add(
    "last_run_records",
    "Records that the last attempt of that run has delivered.",
    (job) => lastRun(job)?.report.delivered,
  );
  add("dead_letters", "Dead letters that the job has.", ({ letters }) => letters.length);
}
