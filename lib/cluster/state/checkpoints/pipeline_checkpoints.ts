import type { ReplicatedState } from "../state.ts";
import type { Checkpoint } from "./checkpoint_table.ts";
import type { CommittedOffset } from "./offset_table.ts";
import { getSourceOffsets, getSourceWatermarks, type SourceWatermarks } from "./queries.ts";

/** Everything that a pipeline needs to resume, in code-unit order of the service and source ids. */
export type PipelineCheckpoints = {
  readonly checkpoints: readonly Checkpoint[];
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>;
  readonly watermarks: ReadonlyMap<string, SourceWatermarks>;
};

export type PipelineIds = {
  readonly serviceIds: ReadonlySet<string>;
  readonly sourceIds: ReadonlySet<string>;
};

/** Returns undefined for an unknown pipeline. */
export function getPipelineCheckpoints(
  state: ReplicatedState,
  pipelineId: string,
): PipelineCheckpoints | undefined {
  const ids = findPipelineIds(state, pipelineId);
  if (ids === undefined) return undefined;
  const checkpoints = findCheckpoints(state, ids.serviceIds);
  return { checkpoints, ...findProgress(state, ids.sourceIds) };
}

/**
 * Returns all services that the stages select by name, and the sources: a source stage selects them
 * by source id, or by the name of the service with that id. Returns undefined for an unknown pipeline.
 */
export function findPipelineIds(
  state: ReplicatedState,
  pipelineId: string,
): PipelineIds | undefined {
  const spec = state.pipelines.get(pipelineId)?.spec;
  if (spec === undefined) return undefined;
  const serviceIds = new Set<string>();
  const sourceIds = new Set<string>();
  for (const { stageType, selector: { serviceName } } of spec.stages) {
    if (serviceName === "") continue; // The stage has a fixed endpoint.
    if (stageType === "source") sourceIds.add(serviceName);
    for (const { serviceId } of state.services.findByName(serviceName)) {
      serviceIds.add(serviceId);
      if (stageType === "source") sourceIds.add(serviceId);
    }
  }
  return { serviceIds, sourceIds };
}

function findCheckpoints(state: ReplicatedState, serviceIds: ReadonlySet<string>): Checkpoint[] {
  return [...serviceIds].sort()
    .map((serviceId) => state.checkpoints.get(serviceId))
    .filter((checkpoint) => checkpoint !== undefined);
}

function findProgress(
  state: ReplicatedState,
  sourceIds: ReadonlySet<string>,
): Pick<PipelineCheckpoints, "offsets" | "watermarks"> {
  const offsets = new Map<string, ReadonlyMap<number, CommittedOffset>>();
  const watermarks = new Map<string, SourceWatermarks>();
  for (const sourceId of [...sourceIds].sort()) {
    const committed = getSourceOffsets(state, sourceId);
    if (committed.size > 0) offsets.set(sourceId, committed);
    const reported = getSourceWatermarks(state, sourceId);
    if (reported.watermarks.length > 0) watermarks.set(sourceId, reported);
  }
  return { offsets, watermarks };
}
