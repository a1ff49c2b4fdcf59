import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { sinksOf } from "./sinks.ts";
import { findStep } from "./steps.ts";

export type PipelineFiles = {
  /** Paths and patterns of sources and transforms. */
  readonly read: readonly string[];
  /** Paths of sinks, also for dead letters, with a sample for each `${…}`. */
  readonly written: readonly string[];
};

export function filesOf(spec: PipelineSpec): PipelineFiles {
  return {
    read: spec.stages.flatMap(({ stageType, builtin, config }) =>
      findStep(stageType, builtin)?.files?.inputPaths?.(config) ?? []
    ),
    written: sinksOf(spec).flatMap(({ builtin, config }) =>
      findStep("sink", builtin)?.files?.outputPath?.(config) ?? []
    ),
  };
}
