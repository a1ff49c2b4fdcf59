import { aliasScopeOf, toCurrent } from "../../model/aliases/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { type ConfiguredStep, fromStageConfig, toStageConfig } from "../../steps/mod.ts";

/** The sinks of a pipeline, with the built-in one for its dead letters. Options have their current names. */
export function sinksOf({ stages, deadLetter }: PipelineSpec): ConfiguredStep[] {
  const sinks: ConfiguredStep[] = stages.filter(({ stageType }) => stageType === "sink");
  if (deadLetter?.builtIn !== undefined) sinks.push(deadLetter.builtIn);
  return sinks.map(withCurrentNames);
}

/** Returns a sink with the names of options that its traits know. */
export function withCurrentNames({ builtin, config }: ConfiguredStep): ConfiguredStep {
  const options = toCurrent(aliasScopeOf({ role: "sink", name: builtin }), fromStageConfig(config));
  return { builtin, config: toStageConfig(options) };
}
