/** A new mirror deletes a row that stops passing its filter. One that 0.8.0 has stored may be an archive, so it blocks. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Config } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { replicaOptionsOf, sourceOfChanges } from "./target_tables.ts";

/** The options of the manifest, by the config that has got the default. */
const WRITTEN = new WeakMap<Config, Config>();

/** Whether the stage filters the rows of a mirror, and its options do not say what happens to those that stop passing. */
export function isUnstatedFilter(
  spec: PipelineSpec,
  { stageType, builtin, config }: Stage,
): boolean {
  const kind = stageType === "transform" ? findStep("transform", builtin) : undefined;
  return kind?.rows?.filtersByPayload?.(config) === true && sourceOfChanges(spec) !== undefined &&
    spec.stages.some((it) => replicaOptionsOf(it)?.deletes === "yes");
}

/** Stores the default with the pipeline of a manifest, unless a sink that is no mirror could get the deletes. */
export function withFilterDefaults(spec: PipelineSpec): PipelineSpec {
  const sinks = spec.stages.filter(({ stageType }) => stageType === "sink");
  if (sinks.some((it) => replicaOptionsOf(it)?.deletes !== "yes")) return spec;
  const stages = spec.stages.map((stage) => {
    if (!isUnstatedFilter(spec, stage)) return stage;
    const config = new Map(stage.config).set("deletes", "true");
    WRITTEN.set(config, stage.config);
    return { ...stage, config };
  });
  return { ...spec, stages };
}

/** Takes the default back if `stored` has such a filter, since applying its old manifest again decides nothing. */
export function withoutFilterDefaults(
  spec: PipelineSpec,
  stored: PipelineSpec | undefined,
): PipelineSpec {
  if (!stored?.stages.some((it) => isUnstatedFilter(stored, it))) return spec;
  const stages = spec.stages.map((it) => ({ ...it, config: WRITTEN.get(it.config) ?? it.config }));
  return { ...spec, stages };
}
