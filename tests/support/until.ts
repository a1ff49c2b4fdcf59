// Waits for events in other processes. The timeouts are long, so that tests pass on slow machines.

import { setTimeout as sleep } from "node:timers/promises";

export { sleep };

export const TIMEOUT_MS = 90_000;

/**
 * Calls `poll` until it returns a value, and returns that value. Throws after `TIMEOUT_MS` without
 * a value and without a change of `progress`; the error includes `state`.
 */
export async function until<T>(
  what: string,
  poll: () => Promise<T | undefined> | T | undefined,
  { everyMs = 25, progress = () => 0, state = () => "" }: {
    readonly everyMs?: number;
    readonly progress?: () => number;
    readonly state?: () => string;
  } = {},
): Promise<T> {
  let [lastProgress, since] = [progress(), performance.now()];
  for (;;) {
    const value = await withTimeout(what, Promise.resolve(poll()), { state });
    if (value !== undefined) return value;
    if (progress() !== lastProgress) [lastProgress, since] = [progress(), performance.now()];
    else if (performance.now() - since > TIMEOUT_MS) throw timeoutError(what, TIMEOUT_MS, state());
    await sleep(everyMs);
  }
}

/** Repeats work that may fail while the leader changes, and that has no further effect if it is repeated. */
export async function retry(what: string, work: () => Promise<unknown>): Promise<void> {
  let lastError = "";
  await until(what, () =>
    work().then(() => true, (error) => {
      lastError = `${error}`;
      return undefined;
    }), { everyMs: 200, state: () => lastError });
}

/** Waits for `promise`. Throws after `timeoutMs`; the error includes `state`. */
export async function withTimeout<T>(
  what: string,
  promise: Promise<T>,
  { timeoutMs = TIMEOUT_MS, state = () => "" }: {
    readonly timeoutMs?: number;
    readonly state?: () => string;
  } = {},
): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(timeoutError(what, timeoutMs, state())), timeoutMs);
  });
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    clearTimeout(timer);
  }
}

function timeoutError(what: string, timeoutMs: number, state: string): Error {
  return new Error(`timeout after ${timeoutMs / 1_000} s: ${what}${state && `; ${state}`}`);
}
