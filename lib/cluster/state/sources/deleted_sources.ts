import { internalSourceOf } from "../checkpoints/unnumbered.ts";
import type { PartitionId } from "./commands.ts";
import type { SourceOffsetTable } from "./source_offset_table.ts";

/**
 * The pipeline with these built-in sources is deleted. Their records can wait on an absent node until a new
 * pipeline has the same name, so a new generation sets them apart. Returns the partitions that have changed.
 */
export function endGenerations(
  offsets: SourceOffsetTable,
  sourceIds: readonly string[],
): PartitionId[] {
  return sourceIds.map(internalSourceOf).flatMap((sourceId) =>
    [...offsets.get(sourceId) ?? []].flatMap(([partition, entry]) => {
      if (entry.ownership?.generation === undefined) return [];
      const generation = entry.ownership.generation + 1;
      const ownership = { ...entry.ownership, generation, firstGeneration: generation };
      offsets.put(sourceId, partition, { ...entry, ownership });
      return [{ sourceId, partition }];
    })
  );
}
