import { PARTITION_BATCH_LIMITS } from "../../../base/mod.ts";
import type { PartitionId, PartitionOffset } from "./commands.ts";

/**
 * Splits the entries of a command into batches that each fit into one log entry. A run of partitions
 * of the same source takes the least space.
 */
export function* inPartitionBatches<T extends PartitionId>(
  entries: Iterable<T>,
): Generator<readonly T[]> {
  const limits = PARTITION_BATCH_LIMITS;
  let batch: T[] = [];
  let bytes = 0;
  for (const entry of entries) {
    const isInRun = batch.at(-1)?.sourceId === entry.sourceId;
    const size = estimateBytes(entry) + (isInRun ? 0 : 10 + 3 * entry.sourceId.length);
    if (batch.length === limits.partitions || bytes + size > limits.bytes) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/** Size of an entry in MessagePack, without its source id. */
function estimateBytes(entry: PartitionId & Pick<PartitionOffset, "position">): number {
  let bytes = entry.position === undefined ? 0 : 15 + entry.position.bytes.length;
  for (const value of Object.values(entry)) {
    if (typeof value === "number") {
      bytes += value < 128 ? 1 : value < 65_536 ? 3 : value < 2 ** 32 ? 5 : 9;
    } else if (typeof value === "bigint") bytes += 9;
  }
  return bytes;
}
