import type { Millis } from "../../base/mod.ts";

/** In ascending order. */
export const BACKPRESSURE_LEVELS = ["none", "low", "medium", "high", "critical"] as const;

export type BackpressureLevel = typeof BACKPRESSURE_LEVELS[number];

export function isAtLeast(level: BackpressureLevel, other: BackpressureLevel): boolean {
  return BACKPRESSURE_LEVELS.indexOf(level) >= BACKPRESSURE_LEVELS.indexOf(other);
}

/** Tells a source how to adapt its sending rate. */
export type Backpressure = {
  readonly level: BackpressureLevel;
  /** The source must not send for `resumeAfter`. */
  readonly pause: boolean;
  /** Recommended number of records per batch; at least 1. */
  readonly batchSize: number;
  readonly resumeAfter: Millis;
  /** The fullest stage; undefined if no stage is the cause. */
  readonly stage: { readonly pipelineId: string; readonly stageId: string } | undefined;
};

const BATCH_SIZES: Readonly<Record<BackpressureLevel, number>> = {
  none: 1_000,
  low: 500,
  medium: 200,
  high: 50,
  critical: 1,
};

const RESUME_AFTER_MS = { min: 50, max: 5_000, unknownRate: 1_000 } as const;

export function recommendedBatchSize(level: BackpressureLevel, freeCapacity: number): number {
  return Math.max(1, Math.min(BATCH_SIZES[level], Math.floor(freeCapacity)));
}

/** Estimated time until `excess` records have been processed. */
export function estimateResumeAfter(excess: number, recordsPerSecond: number): Millis {
  if (recordsPerSecond <= 0) return RESUME_AFTER_MS.unknownRate;
  const estimate = excess * 1_000 / recordsPerSecond;
  return Math.round(Math.min(RESUME_AFTER_MS.max, Math.max(RESUME_AFTER_MS.min, estimate)));
}
