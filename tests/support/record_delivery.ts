// Delivers the records of a node without services.

import { Buffer } from "node:buffer";
import { NO_BYTES } from "../../lib/base/mod.ts";
import { type Outcome, type Partition, type Slice, STATUS } from "../../lib/engine/buffer/mod.ts";
import type { RecordRouter } from "../../lib/engine/mod.ts";
import { positionsOf } from "../../lib/engine/store/record_writer.ts";
import { StepRecord } from "../../lib/model/record/mod.ts";

/** The sequence number and the payload of a record. */
export type DeliveredRecord = { readonly sequence: number; readonly payload: string };

const FAILURE = { stageId: "sink", error: "refused", attempts: 1 };

/** Takes the next records of a partition for a pipeline, as its delivery does. */
export function takeRecords(
  records: RecordRouter,
  partition: Partition,
  { pipelineId = "p", count = 1_000 } = {},
): Slice | undefined {
  const limits = { records: count, bytes: 1_000_000 };
  return partition.take(pipelineId, limits, { isOwner: records.mayDeliver(partition) });
}

/** Finishes records that were taken. */
export async function finishRecords(
  records: RecordRouter,
  partition: Partition,
  slice: Slice,
  outcome: Outcome = STATUS.delivered,
): Promise<DeliveredRecord[]> {
  const found = await records.writer.read(positionsOf(slice.parts));
  const deadLetters = outcome === STATUS.dead
    ? found.map((bytes, index) => ({ record: { bytes: bytes ?? NO_BYTES, index }, ...FAILURE }))
    : [];
  await records.writer.settle(partition, slice, { outcomes: outcome, deadLetters });
  records.onProgress(partition);
  return found.map((bytes) => {
    if (bytes === undefined) return { sequence: -1, payload: "damaged" };
    const { sequenceNumber, payload } = new StepRecord(bytes);
    return { sequence: Number(sequenceNumber), payload: Buffer.from(payload).toString() };
  });
}
