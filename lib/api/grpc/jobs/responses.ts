/** Converts jobs and runs to messages. */
import type { Millis } from "../../../base/mod.ts";
import { formatLocalTime, formatPeriod, type Period, timeZoneOf } from "../../../model/job/mod.ts";
import {
  type Job,
  jobIdOf,
  type ReadonlyJobTable,
  type Run,
  type Trigger,
} from "../../../cluster/state/mod.ts";
import { COUNTED_SLOTS, findOutlook } from "../../../scheduler/core/mod.ts";
import type { JobStatus } from "../../../../proto/gen/conveyor_etl/job/JobStatus.ts";
import type { Period as WirePeriod } from "../../../../proto/gen/conveyor_etl/job/Period.ts";
import type { Run as WireRun } from "../../../../proto/gen/conveyor_etl/job/Run.ts";
import type { Timestamp } from "../../../../proto/gen/google/protobuf/Timestamp.ts";
import type { CallAccess } from "../rpc/call_access.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import { showReport } from "../rpc/record_texts.ts";
import { runsOf } from "./find_job.ts";
import { toWireSettings } from "./job_settings.ts";

/** Who reads, and when. */
export type View = { readonly access: Pick<CallAccess, "seesRecords">; readonly now: Millis };

/** For a run without a slot and a period. */
const TRIGGER_WORDS: Readonly<Record<Trigger, string>> = {
  schedule: "schedule",
  after: "after other jobs",
  manual: "manual",
  backfill: "backfill",
  replay: "replay of dead letters",
};

export function toJobStatus(
  job: Job,
  jobs: ReadonlyJobTable,
  recentCount: number,
  view: View,
): JobStatus {
  const { pipeline, settings, traits } = job.spec;
  const { schedule = null, after = [] } = toWireSettings(settings);
  const { nextSlot, waitsFor = "" } = findOutlook(job, jobs, view.now);
  const runs = runsOf(job);
  const last = runs.at(-1);
  return {
    job_id: pipeline.id,
    version: job.version,
    revision: revisionOf(job),
    enabled: pipeline.enabled,
    paused: job.isPaused,
    schedule,
    after,
    continues: traits.continues,
    uses_period: traits.usesPeriod,
    next_slot: toOptionalTime(nextSlot),
    waits_for: waitsFor,
    backfill: toWirePeriod(job, findUnfinishedBackfill(job)),
    last_run: last === undefined ? null : { ...toWireRun(job, last, view), tables: [] },
    dead_letters: job.letters.length,
    replays_waiting:
      job.letters.filter(({ replayRevision }) => replayRevision !== undefined).length,
    recent_runs: runs.slice(Math.max(0, runs.length - recentCount))
      .map((run) => ({ number: run.number, status: run.status, subject: describeRun(job, run) })),
  };
}

export function toWireRun(job: Job, run: Run, { access, now }: View): WireRun {
  const { number, trigger, status, skipped, startedAt, endedAt, attempts } = run;
  const { finished, share, delivered, filtered, dead, tables, error } = showReport(
    run.report,
    access,
  );
  const measuredTo = status === "running" ? now : endedAt;
  return {
    job_id: jobIdOf(job),
    number,
    trigger,
    status,
    subject: describeRun(job, run),
    slot: toOptionalTime(run.slot),
    period: skipped ? null : toWirePeriod(job, run.period),
    skipped: skipped
      ? { first: toTimestamp(skipped.first), last: toTimestamp(skipped.last), count: skipped.count }
      : null,
    from_start: run.isFromStart,
    started_at: toOptionalTime(startedAt),
    ended_at: toOptionalTime(endedAt),
    duration_ms: startedAt && measuredTo ? Math.max(0, Math.round(measuredTo - startedAt)) : 0,
    node_id: run.nodeId ?? 0,
    attempts,
    cancelling: run.isCancelling && status === "running",
    finished,
    ...share !== undefined && { share },
    delivered,
    filtered,
    dead,
    tables: [...tables],
    error,
  };
}

export function toWirePeriod({ spec }: Job, period: Period | undefined): WirePeriod | null {
  if (period === undefined) return null;
  const text = formatPeriod(period, timeZoneOf(spec.settings));
  return { start: toTimestamp(period.start), end: toTimestamp(period.end), text };
}

/** The state has only the periods without a run, but the current one is unfinished too. */
export function findUnfinishedBackfill({ backfill, current }: Job): Period | undefined {
  const period = current?.trigger === "backfill" ? current.period : undefined;
  return period && backfill ? { start: period.start, end: backfill.end } : period ?? backfill;
}

function describeRun({ spec }: Job, { trigger, slot, period, skipped }: Run): string {
  const timeZone = timeZoneOf(spec.settings);
  if (skipped !== undefined && skipped.count > 1) {
    const count = skipped.count < COUNTED_SLOTS ? skipped.count : `${COUNTED_SLOTS} or more`;
    return `${count} slots, ${formatPeriod({ start: skipped.first, end: skipped.last }, timeZone)}`;
  }
  if (period !== undefined && trigger !== "replay") return formatPeriod(period, timeZone);
  return slot === undefined ? TRIGGER_WORDS[trigger] : formatLocalTime(slot, timeZone);
}

function toOptionalTime(time: Millis | undefined): Timestamp | null {
  return time === undefined ? null : toTimestamp(time);
}

/** Each version takes an entry of the log, so a later job of the same name has a higher result. */
export function revisionOf({ createdRevision, version }: Job): number {
  return createdRevision + version - 1;
}
