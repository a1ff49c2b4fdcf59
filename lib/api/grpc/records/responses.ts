import type { Backpressure } from "../../../engine/mod.ts";
import type { BackpressureSignal } from "../../../../proto/gen/conveyor_etl/source/BackpressureSignal.ts";
import { toWireEnum } from "../rpc/encoding/enum.ts";

export function toBackpressureSignal(backpressure: Backpressure): BackpressureSignal {
  const { level, pause, batchSize, resumeAfter, stage } = backpressure;
  return {
    pause,
    recommended_batch_size: batchSize,
    resume_after_ms: resumeAfter,
    level: toWireEnum("BACKPRESSURE_LEVEL", level),
    stage_id: stage?.stageId ?? "",
    pipeline_id: stage?.pipelineId ?? "",
  };
}
