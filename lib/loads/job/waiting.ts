/** Drops the records that an earlier run has left in the store. */
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { type Partition, type Slice, STATUS } from "../../engine/buffer/mod.ts";
import type { RecordRouter } from "../../engine/mod.ts";

export async function dropWaiting(
  records: RecordRouter,
  pipelineId: string,
  sourceId: string,
): Promise<void> {
  for (const partition of records.buffer.source(sourceId).partitions()) {
    for (const slice of takeWaiting(partition, pipelineId, "all")) {
      await drop(records, partition, slice);
    }
  }
}

export function* takeWaiting(
  partition: Partition,
  pipelineId: string,
  which: "all" | "replayed",
): Generator<Slice> {
  const limits = { records: DELIVERY_LIMITS.batchRecords, bytes: DELIVERY_LIMITS.batchBytes };
  const options = { isOwner: which === "all" };
  for (let slice; (slice = partition.take(pipelineId, limits, options)) !== undefined;) yield slice;
}

export async function drop(records: RecordRouter, lane: Partition, slice: Slice): Promise<void> {
  await records.writer.settle(lane, slice, { outcomes: STATUS.filtered, deadLetters: [] });
  records.onProgress(lane);
}
