/** Decides which run of a job is opened next. */
import { ConveyorError, type Millis } from "../../base/mod.ts";
import {
  isJobActive,
  type Job,
  jobIdOf,
  type OpenRun,
  type Trigger,
} from "../../cluster/state/mod.ts";
import { firstPeriod, lastPeriod } from "../../model/job/mod.ts";
import { findHold, hasNewResults, type Hold, type Jobs, NO_SLOTS } from "./holds.ts";
import { findDueSlot, pendingSlotOf } from "./slots.ts";

/** Returns the command for the run that is due, or undefined. Slots come before a backfill, which can take days. */
export function findNextRun(job: Job, jobs: Jobs, now: Millis): OpenRun | undefined {
  if (job.current !== undefined) return undefined;
  const replayed = job.letters.find(({ replayRevision }) => replayRevision !== undefined);
  if (replayed !== undefined) return { ...open(job, "replay"), period: replayed.period };
  const due = isJobActive(job) ? findDueRun(job, jobs, now) : undefined;
  if (due !== undefined && !("reason" in due)) return due;
  const { backfill, spec: { settings: { schedule } } } = job;
  if (backfill === undefined || schedule === undefined) return undefined;
  return { ...open(job, "backfill"), period: firstPeriod(schedule, backfill) };
}

/** Returns the run that the schedule or `after` asks for, or what holds it back. */
export function findDueRun(job: Job, jobs: Jobs, now: Millis): OpenRun | Hold | undefined {
  if (hasNewResults(job, jobs)) return findHold(job, jobs, NO_SLOTS) ?? open(job, "after");
  const upTo = pendingSlotOf(job);
  if (upTo > now) return undefined;
  // The search for the last slot takes longer than this check.
  const early = findHold(job, jobs, { upTo, periodsUpTo: upTo, period: undefined });
  if (early !== undefined && !job.spec.traits.usesPeriod) return early;
  const due = findDueSlot(job, now);
  if (due === undefined) return undefined;
  const need = { upTo, periodsUpTo: due.slot, period: due.period };
  return findHold(job, jobs, need) ?? { ...open(job, "schedule"), ...due };
}

/** Returns the command for `run job`. Throws ConveyorError if the job uses a period, and none has ended. */
export function requestRun(job: Job, now: Millis, isFromStart: boolean): OpenRun {
  const { settings: { schedule }, traits: { usesPeriod } } = job.spec;
  const period = usesPeriod && schedule !== undefined ? lastPeriod(schedule, now) : undefined;
  if (!usesPeriod || period !== undefined) return { ...open(job, "manual"), period, isFromStart };
  throw new ConveyorError("failed_precondition", "no period of the schedule has ended yet");
}

function open(job: Job, trigger: Trigger): OpenRun {
  return {
    type: "open_run",
    jobId: jobIdOf(job),
    version: job.version,
    lastRunNumber: job.lastRunNumber,
    trigger,
    slot: undefined,
    period: undefined,
    skipped: undefined,
    isFromStart: false,
  };
}
