/**
 * Releases up to 0.8.0 stored some options under other names. Such a stage keeps them until it is edited, since dead
 * letters, receipts and idempotency keys depend on the hash of its stored options.
 */
import { isDeepStrictEqual } from "node:util";
import { aliasScopeOf, toCurrent } from "../../model/aliases/mod.ts";
import { type CompiledPipeline, keepStageIds } from "../../model/manifest/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { type Config, fromStageConfig, toStageConfig } from "../../steps/mod.ts";
import { withoutFilterDefaults } from "./mirror_filters.ts";

type StepUse = Pick<Stage, "stageType" | "builtin" | "config"> & { readonly id?: string };

export function currentConfigOf({ stageType, builtin, config }: StepUse): Config {
  const stored = fromStageConfig(config);
  const current = toCurrent(aliasScopeOf({ role: stageType, name: builtin }), stored);
  return current === stored ? config : toStageConfig(current);
}

/** For display. */
export function inCurrentSpelling(spec: PipelineSpec): PipelineSpec {
  return mapConfigs(spec, currentConfigOf);
}

/** Returns what to store for `spec`: a step that equals a stored one has its spelling, and all others the current one. */
export function keepSpellings(spec: PipelineSpec, stored: PipelineSpec | undefined): PipelineSpec {
  const sink = stored?.deadLetter?.builtIn;
  const before: StepUse[] = [...stored?.stages ?? []];
  if (sink !== undefined) before.push({ stageType: "sink", ...sink });
  return mapConfigs(spec, (step) => {
    if (step.builtin === "") return step.config;
    const config = currentConfigOf(step);
    const equals = before.filter((it) =>
      it.stageType === step.stageType && it.builtin === step.builtin &&
      isDeepStrictEqual(currentConfigOf(it), config)
    );
    return (equals.find(({ id }) => id === step.id) ?? equals[0])?.config ?? config;
  });
}

/** Returns what to store for a manifest that replaces `stored`: its steps keep their ids and spellings. */
export function toReplacement(
  pipeline: Pick<CompiledPipeline, "spec" | "unnamedIds">,
  stored: PipelineSpec | undefined,
): PipelineSpec {
  const spec = withoutFilterDefaults(pipeline.spec, stored);
  return keepSpellings(
    keepStageIds({ ...pipeline, spec }, stored && inCurrentSpelling(stored)),
    stored,
  );
}

function mapConfigs(spec: PipelineSpec, configOf: (step: StepUse) => Config): PipelineSpec {
  const { stages, deadLetter } = spec;
  const sink = deadLetter?.builtIn;
  const builtIn = sink && { ...sink, config: configOf({ stageType: "sink", ...sink }) };
  return {
    ...spec,
    stages: stages.map((stage) => ({ ...stage, config: configOf(stage) })),
    ...deadLetter && builtIn && { deadLetter: { ...deadLetter, builtIn } },
  };
}
