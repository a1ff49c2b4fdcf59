/** The slots of a job that have no run yet. */
import type { Millis } from "../../base/mod.ts";
import type { Job, SkippedSlots } from "../../cluster/state/mod.ts";
import { lastSlot, nextSlot, type Period, type Schedule, slotsAfter } from "../../model/job/mod.ts";

export type DueSlot = {
  readonly slot: Millis;
  readonly period: Period | undefined;
  readonly skipped: SkippedSlots | undefined;
};

/** Skipped slots are counted up to this number, since each takes a moment to find. */
export const COUNTED_SLOTS = 1_000;

/** The last result for each schedule. Every change of any job makes the leader ask for all of them. */
const cache = new WeakMap<Schedule, { readonly after: Millis; readonly slot: Millis }>();

/** Returns the first slot without a run, which can be in the past. Infinity if there is none. */
export function pendingSlotOf(
  { spec: { settings: { schedule } }, openedUpTo: after }: Job,
): Millis {
  if (schedule === undefined) return Infinity;
  const cached = cache.get(schedule);
  if (cached?.after === after) return cached.slot;
  const slot = nextSlot(schedule, after);
  cache.set(schedule, { after, slot });
  return slot;
}

/** Returns the first slot whose run has not ended. Infinity if there is none. */
export function unfinishedSlotOf(job: Job): Millis {
  const { spec: { settings: { schedule } }, endedUpTo, openedUpTo } = job;
  if (schedule === undefined || endedUpTo === openedUpTo) return pendingSlotOf(job);
  return nextSlot(schedule, endedUpTo);
}

/** A job with periods runs for each slot. Any other runs for the last one that has passed. */
export function findDueSlot(job: Job, now: Millis): DueSlot | undefined {
  const { settings: { schedule }, traits } = job.spec;
  const first = pendingSlotOf(job);
  if (schedule === undefined || first > now) return undefined;
  if (traits.usesPeriod) {
    const start = job.periodEnd ?? lastSlot(schedule, first - 1) ?? job.createdAt;
    return { slot: first, period: { start, end: first }, skipped: undefined };
  }
  if (nextSlot(schedule, first) > now) {
    return { slot: first, period: undefined, skipped: undefined };
  }
  const slot = lastSlot(schedule, now) ?? first;
  let count = 0;
  for (const it of slotsAfter(schedule, job.openedUpTo)) {
    if (it >= slot || ++count === COUNTED_SLOTS) break;
  }
  const last = lastSlot(schedule, slot - 1) ?? first;
  return { slot, period: undefined, skipped: { first, last, count } };
}
