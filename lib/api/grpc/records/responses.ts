import type { Backpressure, BackpressureLevel } from "../../../engine/mod.ts";
import type { BackpressureSignal } from "../../../../proto/gen/conveyor_etl/source/BackpressureSignal.ts";

export const BACKPRESSURE_LEVEL_TO_WIRE = {
  none: "BACKPRESSURE_LEVEL_NONE",
  low: "BACKPRESSURE_LEVEL_LOW",
  medium: "BACKPRESSURE_LEVEL_MEDIUM",
  high: "BACKPRESSURE_LEVEL_HIGH",
  critical: "BACKPRESSURE_LEVEL_CRITICAL",
} as const satisfies Record<BackpressureLevel, string>;

export function toBackpressureSignal(backpressure: Backpressure): BackpressureSignal {
  const { level, pause, batchSize, resumeAfter, stage } = backpressure;
  return {
    pause,
    recommended_batch_size: batchSize,
    resume_after_ms: resumeAfter,
    level: BACKPRESSURE_LEVEL_TO_WIRE[level],
    stage_id: stage?.stageId ?? "",
    pipeline_id: stage?.pipelineId ?? "",
  };
}
