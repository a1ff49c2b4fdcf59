/**
 * The numbers of records whose input has none. A number must never name another record, but after a crash
 * the last one is unknown. So a run counts from a time, which is ahead of every earlier run.
 */
import type { Millis } from "../base/mod.ts";
import type { Progress, ResumePoint } from "./step.ts";

/** More than a source reads in a millisecond. */
const PER_MS = { records: 1_000n, bytes: 1_000_000n } as const;

/** Returns the number after which a run counts `unit`. A clock that has gone back does not lower it. */
export function baseNumber(
  unit: keyof typeof PER_MS,
  timeMs: Millis,
  from?: Pick<ResumePoint, "sequence">,
  progress?: Pick<Progress, "usedUpTo">,
): bigint {
  const ofTime = BigInt(Math.floor(timeMs)) * PER_MS[unit];
  return [from?.sequence ?? 0n, progress?.usedUpTo ?? 0n].reduce((a, b) => a > b ? a : b, ofTime);
}

/** The time from which `base` counts, or a later one. */
export function timeOfBase(unit: keyof typeof PER_MS, base: bigint): Millis {
  return Number(base / PER_MS[unit]);
}
