/** Finds what other users of a node without tokens must leave alone. */
import type { ChangedObject } from "../../../base/auth/mod.ts";
import type { ReplicatedState } from "../../../cluster/state/mod.ts";
import { usesNodeRights } from "../../../engine/catalog/mod.ts";
import { type PipelineSpec, sourceNamesOf } from "../../../model/pipeline/mod.ts";

/** The id of a built-in source is that of its pipeline, a slash, and that of its stage. */
export function mayBeBuiltInSource(sourceId: string): boolean {
  return sourceId.includes("/");
}

/** Whether the object is a job, a pipeline with built-in steps, or a built-in source. */
export function isBuiltInObject(
  { jobs, pipelines }: ReplicatedState,
  { pipelineId, sourceId = "" }: ChangedObject,
): boolean {
  if (pipelineId !== undefined) {
    const spec = pipelines.get(pipelineId)?.spec;
    return spec === undefined ? jobs.get(pipelineId) !== undefined : usesNodeRights(spec);
  }
  return [...sourceId.matchAll(/\//g)].some(({ index }) =>
    pipelines.get(sourceId.slice(0, index))?.spec.stages.some(({ builtin, selector }) =>
      builtin !== "" && selector.serviceName === sourceId
    )
  );
}

/** Returns a source of `spec` whose records belong to a pipeline with built-in steps. */
export function findSharedSource(state: ReplicatedState, spec: PipelineSpec): string | undefined {
  // A stage selects a service by its name or by its id.
  const nameOf = (source: string): string => state.services.get(source)?.name ?? source;
  const taken = new Set(
    [...state.pipelines.values()].filter((other) => usesNodeRights(other.spec))
      .flatMap((other) => sourceNamesOf(other.spec)).flatMap((source) => [source, nameOf(source)]),
  );
  // The pipeline of a built-in source can also be created later.
  return sourceNamesOf(spec).find((source) =>
    mayBeBuiltInSource(source) || taken.has(source) || taken.has(nameOf(source))
  );
}
