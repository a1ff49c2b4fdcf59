/** How the paused partitions of a pipeline change. */
import { PIPELINE_LIMITS, type Revision } from "../../../base/mod.ts";
import type { NamedPartition, PartitionPause, Pipeline } from "./pipeline.ts";
import type { PipelineTable } from "./pipeline_table.ts";

type Id = Omit<NamedPartition, "name">;

/** Returns the same pipeline if the partition is paused already, and undefined at the limit. */
export function addPartitionPause(pipeline: Pipeline, pause: PartitionPause): Pipeline | undefined {
  const { partitionPauses = [] } = pipeline;
  if (partitionPauses.some((it) => isSamePartition(it, pause))) return pipeline;
  if (partitionPauses.length >= PIPELINE_LIMITS.pausedPartitions) return undefined;
  return { ...pipeline, partitionPauses: [...partitionPauses, pause] };
}

/** Returns the same pipeline if all pauses stay. */
export function keepPartitionPauses(
  pipeline: Pipeline,
  stays: (pause: PartitionPause) => boolean,
): Pipeline {
  const { partitionPauses = [], ...rest } = pipeline;
  const kept = partitionPauses.filter(stays);
  if (kept.length === partitionPauses.length) return pipeline;
  return kept.length === 0 ? rest : { ...rest, partitionPauses: kept };
}

/** Ends the pauses of partitions that no longer exist. O(pipelines). */
export function forgetPartitionPauses(
  table: PipelineTable,
  forgotten: readonly Id[],
  revision: Revision,
): void {
  const exists = (pause: Id): boolean => !forgotten.some((it) => isSamePartition(it, pause));
  for (const pipeline of table.toArray().filter((it) => it.partitionPauses !== undefined)) {
    const next = keepPartitionPauses(pipeline, exists);
    if (next !== pipeline) table.put({ ...next, modifiedRevision: revision });
  }
}

function isSamePartition(a: Id, b: Id): boolean {
  return a.partition === b.partition && a.sourceId === b.sourceId;
}
