/** Queries of committed offsets, watermarks and checkpoints. Results are copies. */
import { publicSourceOf } from "./unnumbered.ts";
import type { ReplicatedState } from "../state.ts";
import type { Checkpoint } from "./checkpoint_table.ts";
import type { PartitionWatermark } from "./commands.ts";
import type { CommittedOffset } from "./offset_table.ts";
import { selectPartitions } from "./partition_table.ts";

/** By partition, ascending; only `partition` if it is given. */
export function getSourceOffsets(
  state: ReplicatedState,
  sourceId: string,
  partition?: number,
): ReadonlyMap<number, CommittedOffset> {
  return selectPartitions(state.offsets.get(sourceId), partition);
}

export type SourcePage = {
  readonly sourceIds: readonly string[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

/** Sources with committed offsets, in code-unit order, starting after the id `after`. */
export function listSources(
  state: ReplicatedState,
  { limit, after }: { readonly limit: number; readonly after: string },
  isSelected: (sourceId: string) => boolean = () => true,
): SourcePage {
  const sourceIds: string[] = [];
  for (const entry of state.offsets.values()) {
    // An internal source follows its public one.
    const sourceId = publicSourceOf(entry.sourceId);
    if (sourceId <= after || sourceId === sourceIds.at(-1) || !isSelected(sourceId)) continue;
    if (sourceIds.length === limit) return { sourceIds, next: sourceIds.at(-1) ?? "" };
    sourceIds.push(sourceId);
  }
  return { sourceIds, next: "" };
}

export type SourceWatermarks = {
  /** By partition, ascending. */
  readonly watermarks: readonly PartitionWatermark[];
  /** The watermark furthest behind, over all partitions; undefined for an unknown source. */
  readonly global: PartitionWatermark | undefined;
};

/** `watermarks` has only `partition` if it is given. */
export function getSourceWatermarks(
  state: ReplicatedState,
  sourceId: string,
  partition?: number,
): SourceWatermarks {
  const found = selectPartitions(state.watermarks.get(sourceId), partition);
  const watermarks = [...found].map(([partition, watermark]) => ({ partition, ...watermark }));
  return { watermarks, global: state.watermarks.global(sourceId) };
}

export function getCheckpoint(state: ReplicatedState, serviceId: string): Checkpoint | undefined {
  return state.checkpoints.get(serviceId);
}
