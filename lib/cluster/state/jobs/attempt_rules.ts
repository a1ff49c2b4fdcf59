/** How commands start, renew and end the attempts of a run. A job has at most one attempt. */
import { type ApplyContext, type CommandRefusal, quote, refuse } from "../command.ts";
import type { EndAttempt, ExpireAttempt, RenewAttempt, StartAttempt } from "./commands.ts";
import { findRunning } from "./find_running.ts";
import { finishRun } from "./finish_run.ts";
import { backoffOf, type Job } from "./job.ts";
import { withoutLetters } from "./letter_rules.ts";
import { appendToLog, EMPTY_REPORT, type Run } from "./run.ts";

const NOT_REPEATABLE = "it is not retried, since that could write rows twice";

export function startAttempt(
  job: Job,
  { jobId, version, number, attempts, attemptId, nodeId, leaseMs }: StartAttempt,
  { time }: ApplyContext,
): Job | CommandRefusal {
  const run = job.current;
  const isWaiting = run?.status === "waiting" && run.number === number && run.attempts === attempts;
  if (!isWaiting || version !== job.version) {
    return refuse("aborted", `run ${number} of job ${quote(jobId)} has changed meanwhile`);
  }
  const current: Run = {
    ...run,
    status: "running",
    startedAt: time,
    nodeId,
    attempts: attempts + 1,
    attempt: { id: attemptId, leaseMs, renewals: 0, letterCount: 0 },
    report: { ...EMPTY_REPORT, log: run.report.log },
  };
  // After an attempt on another node, the directory of this one is outdated.
  const kept = job.memory.lastNodeId === nodeId ? job.memory.directoryId : "";
  const memory = { ...job.memory, directoryId: kept || attemptId, lastNodeId: nodeId };
  return { ...job, current, memory };
}

export function renewAttempt(job: Job, command: RenewAttempt): Job | CommandRefusal {
  const run = findRunning(job.current, command);
  if ("ok" in run) return run;
  const { finished, share, log = run.report.log } = command;
  const attempt = { ...run.attempt, renewals: run.attempt.renewals + 1 };
  return { ...job, current: { ...run, attempt, report: { ...run.report, finished, share, log } } };
}

/** `chunks` are those of the command's upload. */
export function endAttempt(
  job: Job,
  command: EndAttempt,
  context: ApplyContext,
  chunks: readonly Uint8Array[] | undefined,
): Job | CommandRefusal {
  const run = findRunning(job.current, command);
  if ("ok" in run) return run;
  const onlyOn = command.isKeptOnNode ? run.nodeId : job.memory.onlyOn;
  const memory = chunks === undefined
    ? { ...job.memory, onlyOn }
    : { ...job.memory, chunks, onlyOn: undefined, directoryId: "" };
  const letters = withoutLetters(job.letters, command.removedLetters);
  return conclude(
    { ...job, memory, letters },
    { ...run, report: command.report },
    command,
    context,
  );
}

export function expireAttempt(
  job: Job,
  command: ExpireAttempt,
  context: ApplyContext,
): Job | CommandRefusal {
  const run = findRunning(job.current, command);
  if ("ok" in run) return run;
  if (run.attempt.renewals !== command.renewals) return refuse("aborted", "the lease was renewed");
  const error = `node ${run.nodeId} has stopped responding during the run`;
  const report = {
    ...run.report,
    error,
    cause: error,
    log: appendToLog(run.report.log, `${error}\n`),
  };
  const ending = { ending: "failed", mayHaveWritten: true } as const;
  return conclude(job, { ...run, report }, ending, context);
}

/** Finishes the run, or lets it wait for its next attempt. */
function conclude(
  job: Job,
  run: Run,
  { ending, mayHaveWritten }: Pick<EndAttempt, "ending" | "mayHaveWritten">,
  context: ApplyContext,
): Job {
  if (ending !== "failed" && ending !== "stopped") return finishRun(job, run, ending, context);
  if (run.isCancelling) return finishRun(job, run, "cancelled", context);
  const { settings: { retries }, traits } = job.spec;
  if (mayHaveWritten && !traits.isRepeatable) {
    const report = { ...run.report, error: `${run.report.error}; ${NOT_REPEATABLE}` };
    return finishRun(job, { ...run, report }, "failed", context);
  }
  const failures = run.failures + (ending === "failed" ? 1 : 0);
  if (failures > retries) return finishRun(job, { ...run, failures }, "failed", context);
  const dueAt = context.time + (ending === "failed" ? backoffOf(job, failures) : 0);
  return { ...job, current: { ...run, status: "waiting", attempt: undefined, failures, dueAt } };
}
