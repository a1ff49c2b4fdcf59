import type { Millis } from "./time.ts";

export type Backoff = { readonly initial: Millis; readonly max: Millis };

/** Exponential backoff: the pause doubles with each failed attempt. `attempts` starts at 1. */
export function backoffPause({ initial, max }: Backoff, attempts: number): Millis {
  return Math.min(initial * 2 ** Math.min(attempts - 1, 52), max);
}

/**
 * With "equal jitter": half of the pause is random, so that attempts that failed together are not repeated
 * together. `random` is in [0, 1). Source: "Exponential Backoff And Jitter", AWS Architecture Blog.
 */
export function backoffDelay(backoff: Backoff, attempts: number, random: number): Millis {
  const pause = backoffPause(backoff, attempts);
  return pause / 2 + random * pause / 2;
}
