/** How commands start, renew and end the attempts of a run. A job has at most one attempt. */
import type { NodeId } from "../../../base/mod.ts";
import { type ApplyContext, type CommandRefusal, quote, refuse } from "../command.ts";
import type { EndAttempt, ExpireAttempt, RenewAttempt, StartAttempt } from "./commands.ts";
import { findRunning } from "./find_running.ts";
import { finishRun } from "./finish_run.ts";
import { backoffOf, type Job, type JobMemory } from "./job.ts";
import { withoutLetters } from "./letter_rules.ts";
import { withRange } from "./ranges.ts";
import { appendToLog, EMPTY_REPORT, type Run } from "./run.ts";

const NOT_REPEATABLE = "the target can have a part of its rows, so it is not retried";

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
  return job.spec.traits.continues
    ? { ...job, current, memory: moveMemory(job.memory, nodeId, attemptId) }
    : { ...job, current };
}

/** After an attempt on another node, the directory that a node has is outdated, and it gets a new one. */
function moveMemory(memory: JobMemory, nodeId: NodeId, attemptId: string): JobMemory {
  const kept = memory.lastNodeId === nodeId ? memory.directoryId : "";
  const isBehind = memory.isBehind || kept !== memory.directoryId;
  return { ...memory, directoryId: kept || attemptId, isBehind, lastNodeId: nodeId };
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
  before: Job,
  run: Run,
  { ending, mayHaveWritten }: Pick<EndAttempt, "ending" | "mayHaveWritten">,
  context: ApplyContext,
): Job {
  const { settings: { retries }, traits } = before.spec;
  const hasAppended = mayHaveWritten && !traits.isRepeatable;
  const job = hasAppended && run.period
    ? { ...before, appended: withRange(before.appended, run.period) }
    : before;
  if (ending !== "failed" && ending !== "stopped") {
    const isBehind = job.memory.isBehind && run.trigger === "replay";
    return finishRun({ ...job, memory: { ...job.memory, isBehind } }, run, ending, context);
  }
  if (run.isCancelling) return finishRun(job, run, "cancelled", context);
  if (hasAppended) {
    const { error, cause } = run.report;
    const report = {
      ...run.report,
      error: `${error}; ${NOT_REPEATABLE}`,
      cause: [cause, NOT_REPEATABLE].filter(Boolean).join("; "),
    };
    return finishRun(job, { ...run, report }, "failed", context);
  }
  const failures = run.failures + (ending === "failed" ? 1 : 0);
  if (failures > retries) return finishRun(job, { ...run, failures }, "failed", context);
  const dueAt = context.time + (ending === "failed" ? backoffOf(job, failures) : 0);
  return { ...job, current: { ...run, status: "waiting", attempt: undefined, failures, dueAt } };
}
