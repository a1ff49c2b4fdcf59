/** What a job does next, for people. */
import type { Millis } from "../../base/mod.ts";
import { isJobActive, type Job, type Run } from "../../cluster/state/mod.ts";
import { formatLocalTime, nextSlot, timeZoneOf } from "../../model/job/mod.ts";
import type { Hold, Jobs } from "./holds.ts";
import { findDueRun } from "./next_run.ts";
import { pendingSlotOf } from "./slots.ts";

export type JobOutlook = {
  /** The first slot in the future; undefined without a schedule, and during a pause. */
  readonly nextSlot: Millis | undefined;
  /** Follows "waits for". Undefined if nothing is due, or a run is running. */
  readonly waitsFor: string | undefined;
};

const REASONS: Readonly<Record<Hold["reason"], string>> = {
  unfinished: "which has not finished its slot",
  paused: "which is paused",
  never_run: "which has not run yet",
  failed: "which has failed",
  missing_period: "which lacks the period of the next slot; see `get problems`",
  dead_letters: "which has dead letters",
  cancelled: "which was cancelled",
};

export function findOutlook(job: Job, jobs: Jobs, now: Millis): JobOutlook {
  const { schedule } = job.spec.settings;
  const pending = pendingSlotOf(job);
  const slot = schedule === undefined || pending > now ? pending : nextSlot(schedule, now);
  const hold = findCurrentHold(job, jobs, now);
  return {
    nextSlot: isJobActive(job) && slot < Infinity ? slot : undefined,
    waitsFor: hold ? describeHold(hold) : job.current && describeWait(job, job.current, now),
  };
}

export function findCurrentHold(job: Job, jobs: Jobs, now: Millis): Hold | undefined {
  const due = job.current === undefined && isJobActive(job)
    ? findDueRun(job, jobs, now)
    : undefined;
  return due !== undefined && "reason" in due ? due : undefined;
}

export function describeHold({ jobId, reason }: Hold): string {
  return `job ${jobId}, ${REASONS[reason]}`;
}

/** Returns the words for a node that may take the waiting run. */
export function describeAwaitedNode({ spec, memory }: Job): string {
  const nodeId = spec.pipeline.nodeId || memory.onlyOn;
  return nodeId === undefined ? "a node with room for a run" : `node ${nodeId}`;
}

function describeWait(job: Job, { status, dueAt, attempts }: Run, now: Millis): string | undefined {
  if (status !== "waiting") return undefined;
  if (attempts === 0 || dueAt <= now) return describeAwaitedNode(job);
  return `attempt ${attempts + 1} at ${formatLocalTime(dueAt, timeZoneOf(job.spec.settings))}`;
}
