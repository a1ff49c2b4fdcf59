import type { HeldPartition as WireHeldPartition } from "../../../../proto/gen/conveyor_etl/router/HeldPartition.ts";
import type { HeldPartition } from "../../../engine/mod.ts";

export function toHeldPartition(
  { sourceId, partition, nodeId, afterOffset }: HeldPartition,
): WireHeldPartition {
  return {
    source_id: sourceId,
    partition,
    node_id: nodeId,
    after_offset: afterOffset.toString(),
  };
}
