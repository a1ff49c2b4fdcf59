import type { Millis } from "../../base/mod.ts";

export type Backoff = { readonly initial: Millis; readonly max: Millis };

/**
 * Exponential backoff with "equal jitter": half of the delay is random, so that attempts that failed
 * together are not repeated together. `attempts` starts at 1; `random` is in [0, 1).
 * Source: "Exponential Backoff And Jitter", AWS Architecture Blog.
 */
export function backoffDelay({ initial, max }: Backoff, attempts: number, random: number): Millis {
  const exponential = initial * 2 ** Math.min(attempts - 1, 52);
  const delay = Math.min(exponential, max);
  return delay / 2 + random * delay / 2;
}
