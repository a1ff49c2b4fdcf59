/** Promises with a time limit. Separate from `mod.ts`, since pure folders may not wait. */
import { ConveyorError } from "./errors.ts";
import type { Cancel, Millis, Timers } from "./time.ts";

/** Resolves after `ms`. Rejects with `cancelled` when `signal` is aborted. */
export function sleep(timers: Timers, ms: Millis, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.reject(cancelled());
  return new Promise((resolve, reject) => {
    const abort = () => {
      cancelTimer();
      reject(cancelled());
    };
    const cancelTimer = timers.after(ms, () => {
      signal?.removeEventListener("abort", abort);
      resolve();
    });
    signal?.addEventListener("abort", abort, { once: true });
  });
}

export type PollOptions = {
  readonly intervalMs?: Millis;
  /** Only the pauses count towards it. */
  readonly timeoutMs?: Millis;
  readonly signal?: AbortSignal | undefined;
};

const POLL_MS: Millis = 50;

/**
 * Waits for a state of this process that raises no event. Also resolves at the timeout, and rejects as `sleep`
 * does. Other tasks can run before the caller continues, so it is no lock.
 */
export async function pollUntil(
  timers: Timers,
  isDone: () => boolean,
  { intervalMs = POLL_MS, timeoutMs = Infinity, signal }: PollOptions = {},
): Promise<void> {
  for (let waitedMs = 0; waitedMs < timeoutMs && !isDone(); waitedMs += intervalMs) {
    await sleep(timers, intervalMs, signal);
  }
}

/** Resolves with the result of `promise`, or with undefined when `signal` is aborted first. */
export async function unlessAborted<T>(
  promise: Promise<T>,
  signal: AbortSignal,
): Promise<T | undefined> {
  const { promise: first, resolve, reject } = Promise.withResolvers<T | undefined>();
  const onAbort = () => resolve(undefined);
  signal.addEventListener("abort", onAbort);
  if (signal.aborted) onAbort();
  promise.then(resolve, reject);
  try {
    return await first;
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}

/**
 * Limits the wait for another system. After a pause of this process, a plain timer would fire before the
 * response is read, and the call would be repeated.
 */
export function startTimeLimit(timers: Timers, limitMs: Millis, onLimit: () => void): Cancel {
  return timers.afterRunning?.(limitMs, onLimit) ?? timers.after(limitMs, onLimit);
}

export type WaitOptions = {
  readonly timers: Timers;
  readonly timeoutMs: Millis;
  /** Creates the error for a timeout. */
  readonly onTimeout: () => ConveyorError;
  /** Rejects the promise with `cancelled` when aborted. */
  readonly signal?: AbortSignal | undefined;
};

/** Settles the promise of `waitFor`. Only the first call has an effect. */
export interface Waiter<T> {
  readonly isSettled: boolean;
  resolve(value: T): void;
  reject(error: unknown): void;
}

/**
 * A promise that `start`, or whatever it hands the waiter to, settles before the timeout. `cleanUp`
 * runs once when the promise settles, in whatever way; never if `signal` was aborted before.
 */
export function waitFor<T>(
  { timers, timeoutMs, onTimeout, signal }: WaitOptions,
  start: (waiter: Waiter<T>) => void,
  cleanUp: () => void = () => {},
): Promise<T> {
  if (signal?.aborted) return Promise.reject(cancelled());
  return new Promise((resolve, reject) => {
    const settle = (settlePromise: () => void) => {
      if (waiter.isSettled) return;
      waiter.isSettled = true;
      cancelTimer();
      signal?.removeEventListener("abort", abort);
      cleanUp();
      settlePromise();
    };
    const waiter = {
      // No getter: V8 allocates it in the old generation, where it retains the whole call.
      isSettled: false,
      resolve: (value: T) => settle(() => resolve(value)),
      reject: (error: unknown) => settle(() => reject(error)),
    };
    const abort = () => waiter.reject(cancelled());
    const cancelTimer = timers.after(timeoutMs, () => waiter.reject(onTimeout()));
    signal?.addEventListener("abort", abort);
    start(waiter);
  });
}

function cancelled(): ConveyorError {
  return new ConveyorError("cancelled", "call cancelled by the client");
}

/** A pause in long work, after which requests and heartbeats that have arrived are handled. */
export function yieldToIo(timers: Timers): Promise<void> {
  return new Promise((resolve) =>
    timers.afterIo ? timers.afterIo(resolve) : timers.after(0, resolve)
  );
}

/** Resolves with the result of `promise`, or with undefined after `limitMs`. The work continues. */
export function waitAtMost<T>(
  timers: Timers,
  limitMs: Millis,
  promise: Promise<T>,
): Promise<T | undefined> {
  const late = Promise.withResolvers<undefined>();
  const cancel = timers.after(limitMs, () => late.resolve(undefined));
  return Promise.race([promise, late.promise]).finally(cancel);
}
