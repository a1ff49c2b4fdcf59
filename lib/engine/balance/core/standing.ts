import { type Millis, PLACEMENT_LIMITS } from "../../../base/mod.ts";

/** The standing of a node decides which partitions the plan gives it. */
export type Standing =
  | "ready"
  /** The node has returned a blocked partition, and gets only those that can go back too. */
  | "doubted"
  /** The node has just returned a partition. It keeps the others, and gets no more. */
  | "waiting"
  /** The node gives its partitions away. */
  | "crashing";

/** Failures of one kind in a row. */
export type Failures = { readonly count: number; readonly waitsUntil: Millis };

export const NO_FAILURES: Failures = { count: 0, waitsUntil: -Infinity };

/** A single crash causes no wait. */
export function afterCrashes(count: number, now: Millis): Failures {
  return { count, waitsUntil: now + waitAfter(count - 1) };
}

/** Partitions that block within one wait have arrived together, and count once. */
export function afterReturn(returns: Failures, now: Millis): Failures {
  if (now < returns.waitsUntil) return returns;
  const count = countRecent(returns, now) + 1;
  return { count, waitsUntil: now + waitAfter(count) };
}

export function countRecent({ count, waitsUntil }: Failures, now: Millis): number {
  return now < waitsUntil + PLACEMENT_LIMITS.forgetMs ? count : 0;
}

export function findStanding(crashes: Failures, returns: Failures, now: Millis): Standing {
  if (now < crashes.waitsUntil) return "crashing";
  if (now < returns.waitsUntil) return "waiting";
  return countRecent(returns, now) > 0 ? "doubted" : "ready";
}

function waitAfter(count: number): Millis {
  const { firstWaitMs, longestWaitMs } = PLACEMENT_LIMITS;
  return count <= 0 ? 0 : Math.min(longestWaitMs, firstWaitMs * 2 ** (count - 1));
}
