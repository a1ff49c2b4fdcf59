import type { FieldError } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { findStep } from "./steps.ts";

/**
 * Errors of HTTP sources whose path another of the `stored` pipelines has, enabled or not. A pipeline
 * keeps the paths with which it is stored.
 */
export function validatePushPaths(
  spec: PipelineSpec,
  stored: Iterable<{ readonly spec: PipelineSpec }>,
): FieldError[] {
  if (!hasPushPath(spec)) return [];
  const specs = Array.from(stored, (pipeline) => pipeline.spec);
  return spec.stages.flatMap((stage, i) => {
    const path = pathOf(spec, stage);
    if (path === undefined) return [];
    const owners = specs.filter((it) => it.stages.some((one) => pathOf(it, one) === path));
    if (owners[0] === undefined || owners.some(({ id }) => id === spec.id)) return [];
    const message = `${path} is the path of the pipeline ${owners[0].id}; set another path, ` +
      "or change or delete that pipeline first";
    return [{ path: `config.stages[${i}].config.path`, message }];
  });
}

export function hasPushPath(spec: PipelineSpec): boolean {
  return spec.stages.some((stage) => pathOf(spec, stage) !== undefined);
}

/** Undefined for other stages, and for a reference, whose value only a running source knows. */
function pathOf({ id }: PipelineSpec, { stageType, builtin, config }: Stage): string | undefined {
  return stageType === "source" ? findStep("source", builtin)?.push?.path(config, id) : undefined;
}
