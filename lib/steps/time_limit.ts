import { type Millis, STEP_LIMITS } from "../base/mod.ts";
import { startTimeLimit } from "../base/wait.ts";
import { type Reporter, type StepContext, StepUnavailableError } from "./step.ts";

/** An outside system has not answered in time. The outcome of the call is unknown. */
export class TimeLimitError extends StepUnavailableError {}

export type WaitContext = Pick<StepContext, "timers"> & {
  readonly status: Reporter;
};

export type TimeLimit = {
  /** What the step waits for, such as `PostgreSQL at db:5432`. */
  readonly waitsFor: string;
  readonly signal: AbortSignal;
  readonly limitMs?: Millis;
  /** From when on the call counts as slow. */
  readonly slowMs?: Millis | undefined;
};

/** Awaits a write that `signal` cannot withdraw, and reports it if its caller gives up first. */
export function watchWrite<T>(
  status: Reporter,
  signal: AbortSignal,
  write: Promise<T>,
): Promise<T> {
  const report = (): void => void status.report({ kind: "unanswered" });
  signal.addEventListener("abort", report);
  return write.finally(() => signal.removeEventListener("abort", report));
}

/**
 * Runs a call to an outside system. While the call is slow, the stage says what it waits for. At the
 * limit, or when `signal` is aborted, the signal of `call` is aborted and this function throws, whether
 * the call ends or not.
 */
export async function withTimeLimit<T>(
  { timers, status }: WaitContext,
  { waitsFor, signal, limitMs = STEP_LIMITS.callTimeoutMs, slowMs }: TimeLimit,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const controller = new AbortController();
  const aborted = Promise.withResolvers<never>();
  const abort = (reason: unknown) => {
    aborted.reject(reason);
    controller.abort(reason);
  };
  const onAbort = () => abort(signal.reason);
  const key = Symbol();
  const failureKind = "no_answer";
  const cancelNotice = startTimeLimit(
    timers,
    slowMs ?? STEP_LIMITS.slowCallMs,
    () => status.report({ kind: "wait", key, text: `waiting for ${waitsFor}`, failureKind }),
  );
  const cancelLimit = limitMs === Infinity ? () => {} : startTimeLimit(timers, limitMs, () => {
    const text = `no answer from ${waitsFor} within ${limitMs / 1_000} s`;
    abort(new TimeLimitError({ text, failureKind }));
  });
  signal.addEventListener("abort", onAbort);
  try {
    return await Promise.race([aborted.promise, call(controller.signal)]);
  } finally {
    signal.removeEventListener("abort", onAbort);
    cancelNotice();
    cancelLimit();
    status.report({ kind: "wait", key, text: undefined });
  }
}
