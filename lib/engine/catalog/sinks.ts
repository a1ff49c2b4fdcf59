import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { ConfiguredStep } from "../../steps/mod.ts";

/** The sinks of a pipeline, with the built-in one for its dead letters. */
export function sinksOf({ stages, deadLetter }: PipelineSpec): ConfiguredStep[] {
  const sinks = stages.filter(({ stageType }) => stageType === "sink");
  return deadLetter?.builtIn === undefined ? sinks : [...sinks, deadLetter.builtIn];
}
