import type { Bench } from "./bench.ts";
import { benchOf } from "./job_bench.ts";
import { convertJob, convertNullJob, convertParquetJob } from "./pipelines/copy/convert_jobs.ts";
import { exportCsvJob, exportJob, exportJsonJob } from "./pipelines/copy/export_jobs.ts";
import { loadJob, loadParquetJob } from "./pipelines/copy/load_jobs.ts";
import { mysqlTableJob } from "./pipelines/copy/mysql_table_job.ts";
import { loadSqliteJob, loadSqliteNullJob } from "./pipelines/copy/sqlite_jobs.ts";
import { tableJob } from "./pipelines/copy/table_job.ts";
import { flattenJob, mixedJob, nestedJob, newKeysJob } from "./pipelines/event_jobs.ts";
import { fileJob, pricesJob } from "./pipelines/file_job.ts";
import { followJob } from "./pipelines/follow_job.ts";
import type { Job } from "./pipelines/job.ts";
import { avroJob, kafkaJob } from "./pipelines/kafka_job.ts";
import { fromLakeJob, toLakeJob } from "./pipelines/lake_job.ts";
import { accessLogJob, regexLogJob } from "./pipelines/log_jobs.ts";
import { multilineContainerJob, multilineTextJob } from "./pipelines/multiline_jobs.ts";
import { lookupJob } from "./pipelines/lookup_job.ts";
import { mysqlJob } from "./pipelines/mysql_job.ts";
import { postgresJob } from "./pipelines/postgres_job.ts";
import { mongodbJob, natsJob, redisJob } from "./pipelines/queue_jobs.ts";
import { natsQueueJob, rabbitmqJob, redisGroupJob } from "./pipelines/work_queue_jobs.ts";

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
