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

type Stored = { readonly spec: PipelineSpec };

/** Reading the options of all pipelines for each new one would take seconds. */
const PATHS = new WeakMap<PipelineSpec, readonly string[]>();

/** The pipelines that have a path of `spec`. */
export function findPathOwners(
  spec: PipelineSpec,
  table: { values(): Iterable<Stored> },
): Stored[] {
  const paths = pathsOf(spec);
  if (paths.length === 0) return [];
  return [...table.values()].filter((it) => pathsOf(it.spec).some((path) => paths.includes(path)));
}

function pathsOf(spec: PipelineSpec): readonly string[] {
  const known = PATHS.get(spec);
  if (known !== undefined) return known;
  const paths = spec.stages.flatMap((stage) => pathOf(spec, stage) ?? []);
  PATHS.set(spec, paths);
  return paths;
}

/** The paths of the enabled pipelines; undefined for a reference. */
export function listPushPaths(table: { values(): Iterable<Stored> }): (string | undefined)[] {
  const isPushed = ({ stageType, builtin }: Stage): boolean =>
    stageType === "source" && findStep("source", builtin)?.push?.path !== undefined;
  return [...table.values()].filter(({ spec }) => spec.enabled)
    .flatMap(({ spec }) => spec.stages.filter(isPushed).map((_, i) => pathsOf(spec)[i]));
}

export function hasPushPath(spec: PipelineSpec): boolean {
  return spec.stages.some((stage) => pathOf(spec, stage) !== undefined);
}

/** Undefined for other stages, and for a reference, whose value only a running source knows. */
function pathOf({ id }: PipelineSpec, { stageType, builtin, config }: Stage): string | undefined {
  return stageType === "source" ? findStep("source", builtin)?.push?.path?.(config, id) : undefined;
}
