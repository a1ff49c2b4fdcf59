import { type Bench, format, percentile } from "./bench.ts";
import { convertJob, convertNullJob, convertParquetJob } from "./pipelines/copy/convert_jobs.ts";
import { exportCsvJob, exportJob, exportJsonJob } from "./pipelines/copy/export_jobs.ts";
import { loadJob, loadParquetJob } from "./pipelines/copy/load_jobs.ts";
import { mysqlTableJob } from "./pipelines/copy/mysql_table_job.ts";
import { loadSqliteJob, loadSqliteNullJob } from "./pipelines/copy/sqlite_jobs.ts";
import { tableJob } from "./pipelines/copy/table_job.ts";
import { flattenJob, mixedJob, nestedJob, newKeysJob } from "./pipelines/event_jobs.ts";
import { fileJob, pricesJob } from "./pipelines/file_job.ts";
import { followJob } from "./pipelines/follow_job.ts";
import type { Job, Run } from "./pipelines/job.ts";
import { avroJob, kafkaJob } from "./pipelines/kafka_job.ts";
import { fromLakeJob, toLakeJob } from "./pipelines/lake_job.ts";
import { accessLogJob, regexLogJob } from "./pipelines/log_jobs.ts";
import { multilineContainerJob, multilineTextJob } from "./pipelines/multiline_jobs.ts";
import { lookupJob } from "./pipelines/lookup_job.ts";
import { mysqlJob } from "./pipelines/mysql_job.ts";
import { postgresJob } from "./pipelines/postgres_job.ts";
import { mongodbJob, natsJob, redisJob } from "./pipelines/queue_jobs.ts";
import { natsQueueJob, rabbitmqJob, redisGroupJob } from "./pipelines/work_queue_jobs.ts";
import { MissingTool } from "./support/tools.ts";

function benchOf(name: string, title: string, jobs: readonly Job[]): Bench {
  return {
    name,
    title: `${title}; medians of alternating runs, start included`,
    async run({ scale, rounds }) {
      const rows = [[
        "job",
        "program",
        "records/s",
        "our rate is",
        "CPU µs/record",
        "peak MiB",
        "slowest /livez, ms",
      ]];
      for (const job of jobs) {
        rows.push(...await measure(job, Math.ceil(job.records * scale), rounds));
      }
      return rows;
    },
  };
}

export const JOBS: readonly Job[] = [
  fileJob,
  pricesJob,
  followJob,
  multilineTextJob,
  multilineContainerJob,
  nestedJob,
  mixedJob,
  newKeysJob,
  flattenJob,
  accessLogJob,
  regexLogJob,
  postgresJob,
  mysqlJob,
  lookupJob,
  kafkaJob,
  avroJob,
  natsJob,
  redisJob,
  natsQueueJob,
  redisGroupJob,
  rabbitmqJob,
  mongodbJob,
  toLakeJob,
  fromLakeJob,
];

const COPY_JOBS: readonly Job[] = [
  exportCsvJob,
  exportJsonJob,
  exportJob,
  loadJob,
  loadParquetJob,
  convertJob,
  convertNullJob,
  convertParquetJob,
  loadSqliteJob,
  loadSqliteNullJob,
  tableJob,
  mysqlTableJob,
];

export const pipelines = benchOf("pipelines", "whole jobs with built-in steps", JOBS);

export const copy = benchOf("copy", "whole loads and exports", COPY_JOBS);

/** Each job of `pipelines` and `copy` by itself. */
export const pipelineJobs: readonly Bench[] = [...JOBS, ...COPY_JOBS]
  .map((job) => benchOf(`pipelines:${job.name}`, job.title, [job]));

async function measure(job: Job, count: number, rounds: number): Promise<string[][]> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
  const runs = new Map<string, Run[]>();
  try {
    await using programs = await job.prepare(dir, count);
    for (let round = 0; round < rounds; round++) {
      for (const [name, run] of programs.runs) {
        runs.set(name, [...runs.get(name) ?? [], await run()]);
      }
    }
  } catch (error) {
    if (!(error instanceof MissingTool)) throw error;
    console.log(`SKIPPED: ${job.name}: ${error.message}`);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
  const median = (all: readonly Run[], of: (run: Run) => number | undefined) =>
    percentile(all.map((run) => of(run) ?? NaN), 0.5);
  const [ours = []] = runs.values();
  return Array.from(runs, ([name, all]) => [
    job.name,
    name,
    format(count / median(all, (it) => it.seconds)),
    `${format(median(all, (it) => it.seconds) / median(ours, (it) => it.seconds), 2)} x`,
    format(median(all, (it) => it.usage?.cpuSeconds) / count * 1e6, 1),
    format(median(all, (it) => it.usage?.peakBytes) / 2 ** 20),
    format(median(all, (it) => it.livezMs)),
  ]);
}
