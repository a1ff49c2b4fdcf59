/** What a node adds to a job by scheduling it. */
import type { Bench, BenchOptions, Rows } from "./bench.ts";
import { measureDelay } from "./jobs/delay.ts";
import { compareDurations } from "./jobs/durations.ts";
import { measureIdleJobs } from "./jobs/idle_jobs.ts";
import { measureManyRuns } from "./jobs/many_runs.ts";

type Measure = (options: BenchOptions) => Promise<Rows>;

const PARTS: readonly (readonly [name: string, title: string, measure: Measure])[] = [
  ["delay", "time from a slot to its run", measureDelay],
  ["durations", "runs beside once; medians of alternating pairs", compareDurations],
  ["idle", "a node with idle jobs beside one without", measureIdleJobs],
  ["runs", "memory of a node over many runs", measureManyRuns],
];

function benchOf(name: string, title: string, measures: readonly Measure[]): Bench {
  return {
    name,
    title,
    async run(options) {
      const rows: Rows[number][] = [["figure", "measured", "compared with", "result"]];
      for (const measure of measures) rows.push(...await measure(options));
      return rows;
    },
  };
}

export const jobs: Bench = benchOf("jobs", "scheduled jobs", PARTS.map(([, , measure]) => measure));

export const jobParts: readonly Bench[] = PARTS.map(([name, title, measure]) =>
  benchOf(`jobs:${name}`, title, [measure])
);
