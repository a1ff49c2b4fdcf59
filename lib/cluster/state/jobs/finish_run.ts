/** What the end of a run changes in its job. */
import { JOB_LIMITS } from "../../../base/mod.ts";
import type { ApplyContext } from "../command.ts";
import { findReplayedLetters, type Job, type MissingPeriods, type RunResult } from "./job.ts";
import { withoutPeriod, withRange } from "./ranges.ts";
import { estimateRunBytes, type Run, type RunStatus } from "./run.ts";

export function finishRun(
  job: Job,
  run: Run,
  status: RunStatus,
  { time, revision }: ApplyContext,
): Job {
  const result: RunResult = {
    number: run.number,
    status,
    revision,
    at: time,
    cause: run.report.cause,
  };
  const finished: Job = {
    ...job,
    current: undefined,
    history: addToHistory(job.history, { ...run, status, attempt: undefined, endedAt: time }),
    endedUpTo: job.openedUpTo,
    failure: findFailure(job.failure, run, result),
    loss: status === "incorrect" ? result : job.loss,
  };
  if (run.trigger === "replay") {
    const tried = new Set(findReplayedLetters(job, run));
    const letters = job.letters.map((it) =>
      tried.has(it) ? { ...it, replayRevision: undefined } : it
    );
    return { ...finished, letters };
  }
  return { ...finished, result, missing: updateMissing(job, run, status) };
}

export function addToHistory(history: readonly Run[], run: Run): Run[] {
  const runs = [...history, run].slice(-JOB_LIMITS.historyRuns);
  let bytes = runs.reduce((sum, it) => sum + estimateRunBytes(it), 0);
  // A last run and the slots that were skipped after it stay, whatever their size.
  while (bytes > JOB_LIMITS.historyBytes && runs.length > 2) {
    bytes -= estimateRunBytes(runs.shift() as Run);
  }
  return runs;
}

function findFailure(
  before: RunResult | undefined,
  { trigger }: Run,
  result: RunResult,
): RunResult | undefined {
  // The dead letters of a failed replay are still a problem.
  if (result.status === "cancelled" || trigger === "replay") return before;
  return result.status === "failed" ? { ...result, at: before?.at ?? result.at } : undefined;
}

function updateMissing(
  { missing, spec: { traits } }: Job,
  { period }: Run,
  status: RunStatus,
): readonly MissingPeriods[] {
  if (period === undefined || !traits.usesPeriod) return missing;
  const hasDeadLetters = status === "dead_letters";
  if (status === "succeeded" || (hasDeadLetters && !traits.replaces)) {
    return withoutPeriod(missing, period);
  }
  return withRange(
    missing,
    { ...period, hasDeadLetters },
    (a, b) => a.hasDeadLetters === b.hasDeadLetters,
  );
}
