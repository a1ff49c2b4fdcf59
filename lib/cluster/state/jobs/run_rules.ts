/** How commands open and cancel runs. */
import { overlaps, type Period } from "../../../model/job/mod.ts";
import { type ApplyContext, type CommandRefusal, quote, refuse } from "../command.ts";
import type { CancelRun, OpenRun, StartBackfill } from "./commands.ts";
import { addToHistory, finishRun } from "./finish_run.ts";
import { isJobActive, type Job, jobIdOf } from "./job.ts";
import { EMPTY_REPORT, type Run } from "./run.ts";

export const MAKE_REPEATABLE = "give its sink replaceWhere, replace or a key";

export function openRun(job: Job, command: OpenRun, context: ApplyContext): Job | CommandRefusal {
  const { jobId, trigger, slot, period, skipped } = command;
  if (job.current !== undefined) {
    const { number, status } = job.current;
    const message = `run ${number} of job ${quote(jobId)} is ${status}; wait for it, or cancel it`;
    return refuse("failed_precondition", message);
  }
  if (!isDue(job, command)) return refuse("aborted", `job ${quote(jobId)} has changed meanwhile`);
  const refusal = trigger === "manual" && period ? checkAppended(job, period) : undefined;
  if (refusal !== undefined) return refusal;
  const run = createRun(job.lastRunNumber + 1, command, context);
  const history = skipped === undefined ? job.history : addToHistory(job.history, {
    ...run,
    status: "skipped",
    slot: skipped.first,
    skipped,
    endedAt: context.time,
  });
  const current = skipped === undefined ? run : { ...run, number: run.number + 1 };
  const opened: Job = { ...job, history, current, lastRunNumber: current.number };
  if (slot !== undefined) return { ...opened, openedUpTo: slot, periodEnd: period?.end };
  if (trigger === "after") return { ...opened, seenRevision: context.revision };
  if (trigger !== "backfill" || job.backfill === undefined || period === undefined) return opened;
  const { end } = job.backfill;
  return { ...opened, backfill: period.end < end ? { start: period.end, end } : undefined };
}

export function startBackfill(job: Job, { jobId, range }: StartBackfill): Job | CommandRefusal {
  if (!job.spec.traits.usesPeriod) {
    const message = `job ${quote(jobId)} uses no period, so each run would do the same`;
    return refuse("failed_precondition", message);
  }
  if (job.backfill === undefined && job.current?.trigger !== "backfill") {
    return checkAppended(job, range) ?? { ...job, backfill: range };
  }
  const message = `job ${quote(jobId)} has a backfill; wait for it, or cancel it`;
  return refuse("failed_precondition", message);
}

export function cancelRun(
  job: Job,
  { jobId, number }: CancelRun,
  context: ApplyContext,
): Job | CommandRefusal {
  const { current, backfill } = job;
  const isSeen = current !== undefined &&
    (number === undefined || number === current.number || current.trigger === "backfill");
  if (!isSeen && backfill === undefined) {
    const message = number === undefined
      ? `job ${quote(jobId)} has no run to cancel`
      : `run ${number} of job ${quote(jobId)} has ended already`;
    return refuse("failed_precondition", message);
  }
  const stopped: Job = { ...job, backfill: undefined };
  if (!isSeen) return stopped;
  if (current.status === "waiting") return finishRun(stopped, current, "cancelled", context);
  return { ...stopped, current: { ...current, isCancelling: true } };
}

/** A job that only appends must not run a period twice. That includes one whose slot is still to come. */
function checkAppended(job: Job, range: Period): CommandRefusal | undefined {
  if (job.spec.traits.isRepeatable) return undefined;
  const start = job.periodEnd ?? job.openedUpTo;
  const taken = [...job.appended, ...job.backfill ? [job.backfill] : []].some((it) =>
    overlaps(it, range)
  );
  if (!taken && range.end <= start) return undefined;
  const reason = taken
    ? "has added rows of that time already"
    : "adds the rows of that time at its slot";
  return refuse(
    "failed_precondition",
    `job ${quote(jobIdOf(job))} ${reason}, and would add them twice; ${MAKE_REPEATABLE}`,
  );
}

/** Whether the job is still as the sender has seen it. */
function isDue(job: Job, { version, lastRunNumber, trigger, slot, period }: OpenRun): boolean {
  if (version !== job.version || lastRunNumber !== job.lastRunNumber) return false;
  switch (trigger) {
    case "schedule":
      return isJobActive(job) && slot !== undefined && slot > job.openedUpTo;
    case "after":
      return isJobActive(job);
    case "backfill":
      return period !== undefined && period.start === job.backfill?.start;
    case "manual":
    case "replay":
      return true;
  }
}

function createRun(
  number: number,
  { trigger, slot, period, isFromStart }: OpenRun,
  { time, revision }: ApplyContext,
): Run {
  return {
    number,
    trigger,
    status: "waiting",
    slot,
    period,
    skipped: undefined,
    isFromStart,
    openedRevision: revision,
    dueAt: time,
    startedAt: undefined,
    endedAt: undefined,
    nodeId: undefined,
    attempts: 0,
    failures: 0,
    attempt: undefined,
    isCancelling: false,
    report: EMPTY_REPORT,
  };
}
