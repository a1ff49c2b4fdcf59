/** Jobs and runs as the HTTP API and `-o json` have them. */
import * as z from "zod";
import type { JobStatus__Output } from "../../../proto/gen/conveyor_etl/job/JobStatus.ts";
import type { Period__Output } from "../../../proto/gen/conveyor_etl/job/Period.ts";
import type { Run__Output } from "../../../proto/gen/conveyor_etl/job/Run.ts";
import { count, time } from "./fields.ts";
import { formatTime } from "./format.ts";

const STATUSES = [
  "waiting",
  "running",
  "succeeded",
  "dead_letters",
  "incorrect",
  "failed",
  "cancelled",
  "skipped",
] as const;

const period = () =>
  z.object({
    start: time,
    end: time.describe("Not included"),
    text: z.string().describe("Both times in the time zone of the job"),
  });

const mark = () =>
  z.object({
    number: count.describe("Counts the runs of its job, from 1"),
    status: z.enum(STATUSES),
    subject: z.string().describe("Its slots, period or trigger, in the time zone of the job"),
  });

const table = () =>
  z.object({
    name: z.string().describe("Of a table or a file"),
    action: z.string(),
    rows: count,
    dead: count,
    cursor: z.string().describe("Where the next run continues; empty without a cursor"),
  });

const run = () =>
  z.object({
    job_id: z.string(),
    ...mark().shape,
    trigger: z.string().describe("schedule, after, manual, backfill or replay"),
    slot: time.nullable(),
    period: period().nullable(),
    skipped: z.object({ first: time, last: time, count: count.describe("Stops at 1000") })
      .nullable().describe("The slots in whose place a later one has run"),
    is_from_start: z.boolean(),
    is_cancelling: z.boolean(),
    started_at: time.nullable().describe("Of the last attempt"),
    ended_at: time.nullable(),
    duration_ms: count.describe("Of the last attempt, so far"),
    node_id: count.nullable(),
    attempts: count,
    finished: count.describe("Records so far, also those that are not committed yet"),
    share: z.number().nullable().describe("From 0 to 1; null if the size of the input is unknown"),
    delivered: count,
    filtered: count,
    dead: count,
    tables: z.array(table()),
    error: z.string(),
  });

const job = () =>
  z.object({
    job_id: z.string(),
    version: count,
    revision: count.describe("Rises with the version, also if the job is deleted and created"),
    is_enabled: z.boolean(),
    is_paused: z.boolean(),
    schedule: z.object({ cron: z.string(), time_zone: z.string() }).nullable(),
    after: z.array(z.object({ job_id: z.string(), allow_dead_letters: z.boolean() })),
    continues: z.boolean().describe("Whether a run continues where the last one ended"),
    uses_period: z.boolean(),
    next_slot: time.nullable(),
    waits_for: z.string().describe("What keeps a due run from starting; empty if nothing does"),
    backfill: period().nullable().describe("The periods of a backfill that have not finished"),
    last_run: run().omit({ tables: true }).nullable()
      .describe("The run that is waiting or running, or else the last one"),
    dead_letters: count,
    recent_runs: z.array(mark()).describe("The oldest first"),
  });

export const JOB_SCHEMAS = { job, period, run } as const;

export type JobData = z.output<ReturnType<typeof job>>;
export type RunData = z.output<ReturnType<typeof run>>;
export type PeriodData = z.output<ReturnType<typeof period>>;

type Status = RunData["status"];

export function toJobData(job: JobStatus__Output): JobData {
  return {
    job_id: job.job_id,
    version: job.version,
    revision: Number(job.revision),
    is_enabled: job.enabled,
    is_paused: job.paused,
    schedule: job.schedule,
    after: job.after,
    continues: job.continues,
    uses_period: job.uses_period,
    next_slot: formatTime(job.next_slot) || null,
    waits_for: job.waits_for,
    backfill: job.backfill && toPeriodData(job.backfill),
    last_run: job.last_run && toRunSummary(job.last_run),
    dead_letters: job.dead_letters,
    recent_runs: job.recent_runs.map((it) => ({ ...it, status: it.status as Status })),
  };
}

export function toRunData(run: Run__Output): RunData {
  const tables = run.tables.map((it) => ({ ...it, rows: Number(it.rows), dead: Number(it.dead) }));
  return { ...toRunSummary(run), tables };
}

export function toPeriodData({ start, end, text }: Period__Output): PeriodData {
  return { start: formatTime(start), end: formatTime(end), text };
}

function toRunSummary(run: Run__Output): Omit<RunData, "tables"> {
  const { skipped } = run;
  return {
    job_id: run.job_id,
    number: run.number,
    status: run.status as Status,
    subject: run.subject,
    trigger: run.trigger,
    slot: formatTime(run.slot) || null,
    period: run.period && toPeriodData(run.period),
    skipped: skipped &&
      { first: formatTime(skipped.first), last: formatTime(skipped.last), count: skipped.count },
    is_from_start: run.from_start,
    is_cancelling: run.cancelling,
    started_at: formatTime(run.started_at) || null,
    ended_at: formatTime(run.ended_at) || null,
    duration_ms: Number(run.duration_ms),
    node_id: Number(run.node_id) || null,
    attempts: run.attempts,
    finished: Number(run.finished),
    share: run.share ?? null,
    delivered: Number(run.delivered),
    filtered: Number(run.filtered),
    dead: Number(run.dead),
    error: run.error,
  };
}
