/** The problems of a job. They follow from the replicated state and the time, so every node finds the same. */
import {
  createProblem,
  formatDuration,
  JOB_LIMITS,
  type Millis,
  type Problem,
  type ProblemCode,
} from "../../base/mod.ts";
import {
  isJobActive,
  type Job,
  jobIdOf,
  MAKE_REPEATABLE,
  type RunResult,
} from "../../cluster/state/mod.ts";
import {
  formatLocalTime,
  formatPeriod,
  overlaps,
  type Period,
  timeZoneOf,
} from "../../model/job/mod.ts";
import type { Jobs } from "./holds.ts";
import { describeAwaitedNode, describeHold, findCurrentHold, findOutlook } from "./outlook.ts";
import { pendingSlotOf, unfinishedSlotOf } from "./slots.ts";

type Finding = Pick<Problem, "text" | "detail" | "since"> & { readonly remedy?: string };

export function findJobProblems(job: Job, jobs: Jobs, now: Millis): Problem[] {
  const { loss, failure, letters } = job;
  const missing = findMissing(job);
  const findings: readonly (readonly [ProblemCode, Finding | undefined])[] = [
    ["job_incorrect", loss && describeResult(job, loss, "has lost, changed or repeated records")],
    ["job_run_failed", failure && describeFailure(job, failure)],
    // While runs fail, more periods follow.
    ["job_periods_missing", failure === undefined ? missing : undefined],
    ["job_late", findClockJump(job, now) ?? findLateness(job, jobs, now)],
    [
      "dead_letters",
      letters.length > 0
        ? { text: `${letters.length} dead letter${letters.length > 1 ? "s" : ""}` }
        : findUnreplaced(job),
    ],
  ];
  return findings.flatMap(([code, finding]) =>
    finding === undefined
      ? []
      : createProblem(code, { ...finding, pipelineId: jobIdOf(job), isOfJob: true })
  );
}

/** An alert has only the cause, since the error can quote a record. */
function describeResult(
  { history }: Job,
  { number, at, cause }: RunResult,
  verdict: string,
): Finding {
  const { error = cause } = history.find((it) => it.number === number)?.report ?? {};
  const text = [`run ${number} ${verdict}`, cause].filter(Boolean).join(": ");
  return { text, detail: error === cause ? undefined : error.split("\n")[0], since: at };
}

/** Without a range, `run job` would run the last period in place of the failed one. */
function describeFailure(job: Job, failure: RunResult): Finding {
  const finding = describeResult(job, failure, "has failed");
  const { period } = job.history.find(({ number }) => number === failure.number) ?? {};
  const range = period && job.missing.find((it) => overlaps(it, period));
  if (range === undefined) return finding;
  const backfill = describeBackfill(job, range);
  return {
    ...finding,
    remedy: `read its log with \`describe job\`, correct the cause, then ${backfill}`,
  };
}

function describeBackfill(job: Job, range: Period): string {
  const { spec: { settings, traits }, appended } = job;
  const [from, to] = [range.start, range.end].map((it) =>
    formatLocalTime(it, timeZoneOf(settings))
  );
  const command = `run job ${jobIdOf(job)} --from ${from} --to ${to}`;
  const isRefused = !traits.isRepeatable && appended.some((it) => overlaps(it, range));
  return isRefused ? `${MAKE_REPEATABLE}, and ${command}` : command;
}

/** A job that replaces has written nothing, also if its dead letters were discarded since. */
function findUnreplaced({ result, spec: { traits } }: Job): Finding | undefined {
  if (result?.status !== "dead_letters" || !traits.replaces || traits.usesPeriod) return undefined;
  const text = `run ${result.number} has not replaced its target, since it had dead letters`;
  return { text, remedy: "correct their cause, then run the job again" };
}

function findMissing(job: Job): Finding | undefined {
  const [first, ...others] = job.missing;
  if (first === undefined) return undefined;
  const timeZone = timeZoneOf(job.spec.settings);
  const more = others.length === 0 ? "" : `, and ${others.length} more`;
  return {
    text: `no run has succeeded for the range ${formatPeriod(first, timeZone)}${more}`,
    remedy: describeBackfill(job, first),
  };
}

/** No slot runs twice, so a job stands still after a clock that was far ahead is corrected. */
function findClockJump(job: Job, now: Millis): Finding | undefined {
  const { openedUpTo, spec: { settings } } = job;
  if (settings.schedule === undefined || openedUpTo <= now + JOB_LIMITS.startDelayMs) {
    return undefined;
  }
  const time = formatLocalTime(openedUpTo, timeZoneOf(settings));
  return {
    text: `it has no slot until ${time}, since the clock of a leader has shown that time already`,
    remedy:
      "correct the clocks; then use `run job` until that time, or delete the job and apply it again",
  };
}

function findLateness(job: Job, jobs: Jobs, now: Millis): Finding | undefined {
  const { current, spec: { settings } } = job;
  const stuckSince = (dueAt: Millis, awaited: string): Finding | undefined => {
    const since = dueAt + JOB_LIMITS.startDelayMs;
    return since <= now ? { text: `it waits for ${awaited}`, since } : undefined;
  };
  const slot = isJobActive(job) && settings.lateMs > 0 ? unfinishedSlotOf(job) : Infinity;
  if (slot + settings.lateMs <= now) {
    const { waitsFor } = findOutlook(job, jobs, now);
    const text = `the slot ${formatLocalTime(slot, timeZoneOf(settings))} is not finished after ` +
      `${formatDuration(settings.lateMs)}${waitsFor ? `; it waits for ${waitsFor}` : ""}`;
    return { text, since: slot + settings.lateMs };
  }
  if (current?.status === "waiting") return stuckSince(current.dueAt, describeAwaitedNode(job));
  const hold = findCurrentHold(job, jobs, now);
  // For the other reasons, that job is at work, or has a problem of its own.
  const isUnnoticed = hold?.reason === "paused" || hold?.reason === "cancelled" ||
    hold?.reason === "never_run";
  return isUnnoticed ? stuckSince(pendingSlotOf(job), describeHold(hold)) : undefined;
}
