/** Delays that end just before and just after the timers of the product. */
import type { Millis } from "../../lib/base/mod.ts";
import type { Random } from "./random.ts";

/** Returns the distinct times of these limits in rising order. A new limit is included by its suffix. */
export function listTimes(...limits: readonly object[]): Millis[] {
  const times = limits.flatMap(Object.entries).filter(([name]) => name.endsWith("Ms"));
  return [...new Set<Millis>(times.map(([, ms]) => ms))].sort((a, b) => a - b);
}

/** Draws a shorter and a longer delay for each time. */
export function drawDelays(random: Random, times: readonly Millis[]): Millis[] {
  return times.flatMap((ms) => [ms * random.between(0.8, 0.98), ms * random.between(1.02, 1.3)]);
}
