/** What `after` makes a job wait for. */
import type { Millis } from "../../base/mod.ts";
import { isJobActive, type Job, jobIdOf, type ReadonlyJobTable } from "../../cluster/state/mod.ts";
import { overlaps, type Period, type Upstream } from "../../model/job/mod.ts";
import { unfinishedSlotOf } from "./slots.ts";

export type Jobs = Pick<ReadonlyJobTable, "get">;

/** The job at the root of a wait, and why that does not let the others run. */
export type Hold = {
  readonly jobId: string;
  readonly reason:
    | "unfinished"
    | "paused"
    | "never_run"
    | "failed"
    | "missing_period"
    | "dead_letters"
    | "cancelled";
};

/** What a run needs of the jobs before it. */
export type Need = {
  /** The slots of those jobs must have ended up to this time. */
  readonly upTo: Millis;
  /** The time for those that use periods, each of whose slots adds other rows. */
  readonly periodsUpTo: Millis;
  readonly period: Period | undefined;
};

export const NO_SLOTS: Need = { upTo: -Infinity, periodsUpTo: -Infinity, period: undefined };

/** `passed` has the jobs that are known to hold nothing back, so that each is visited once. */
export function findHold(
  job: Job,
  jobs: Jobs,
  need: Need,
  passed: Set<Job> = new Set(),
): Hold | undefined {
  for (const entry of job.spec.settings.after) {
    const upstream = jobs.get(entry.jobId);
    const hold = upstream &&
      (findUnfinished(upstream, jobs, need, passed) ?? judgeResult(upstream, entry, need));
    if (hold !== undefined) return hold;
  }
  return undefined;
}

/** Whether a job without a schedule has new results of all the jobs that it waits for. */
export function hasNewResults({ spec, seenRevision }: Job, jobs: Jobs): boolean {
  const { schedule, after } = spec.settings;
  return schedule === undefined && after.length > 0 &&
    after.every(({ jobId }) => (jobs.get(jobId)?.result?.revision ?? 0) > seenRevision);
}

function findUnfinished(job: Job, jobs: Jobs, need: Need, passed: Set<Job>): Hold | undefined {
  if (passed.has(job) || need === NO_SLOTS) return undefined;
  const { settings: { schedule }, traits: { usesPeriod } } = job.spec;
  const own: Hold = { jobId: jobIdOf(job), reason: isJobActive(job) ? "unfinished" : "paused" };
  if (schedule !== undefined) {
    if (unfinishedSlotOf(job) <= (usesPeriod ? need.periodsUpTo : need.upTo)) return own;
  } else {
    // A job without a schedule passes on the slots of the jobs before it.
    const earlier = findHold(job, jobs, need, passed);
    if (earlier !== undefined) return earlier;
    const { current } = job;
    const lastRunAt = job.history.at(-1)?.startedAt ?? -Infinity;
    const isBehind = current === undefined ? hasNewResults(job, jobs) : current.trigger === "after";
    // One that is always busy would otherwise hold the others back for ever.
    if (isBehind && lastRunAt < need.periodsUpTo) return own;
  }
  passed.add(job);
  return undefined;
}

function judgeResult(
  job: Job,
  { jobId, allowsDeadLetters }: Upstream,
  { period }: Need,
): Hold | undefined {
  const { result, letters, missing, spec: { traits } } = job;
  if (period !== undefined && traits.usesPeriod) {
    const gaps = missing.filter((it) => overlaps(it, period));
    if (gaps.some(({ hasDeadLetters }) => !hasDeadLetters)) {
      return { jobId, reason: "missing_period" };
    }
    const lacksRows = gaps.length > 0 ||
      letters.some((it) => it.period && overlaps(it.period, period));
    return lacksRows && !allowsDeadLetters ? { jobId, reason: "dead_letters" } : undefined;
  }
  switch (result?.status) {
    case undefined:
      return { jobId, reason: "never_run" };
    case "succeeded":
      return undefined;
    case "dead_letters": {
      // A job that replaces has written nothing, so only another run helps.
      const areHandled = letters.length === 0 && !traits.replaces;
      return allowsDeadLetters || areHandled ? undefined : { jobId, reason: "dead_letters" };
    }
    case "cancelled":
      return { jobId, reason: "cancelled" };
    default:
      return { jobId, reason: "failed" };
  }
}
