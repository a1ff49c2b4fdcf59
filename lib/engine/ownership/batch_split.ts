import type { NodeId } from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import type { PartitionId } from "../../cluster/state/mod.ts";
import type { RecordResult, ResultRange } from "../intake/push.ts";
import { encodeWatermark, type RecordBatch } from "../wire/record_batch.ts";

/** What one node gets of a batch. */
export type BatchPart = {
  /** Of the records, in ascending order. */
  readonly indexes: readonly number[];
  /** Only the owner of its partition gets the watermark, with the last records before it. */
  readonly hasWatermark: boolean;
};

/** Tracks which parts of a batch have been accepted. */
export class BatchResults {
  readonly #results: (RecordResult | undefined)[];
  #pendingCount: number;
  #hasWatermark: boolean;

  constructor(readonly batch: RecordBatch) {
    this.#pendingCount = batch.records.length;
    this.#results = new Array(this.#pendingCount).fill(undefined);
    this.#hasWatermark = batch.watermark !== undefined;
  }

  get isComplete(): boolean {
    return this.#pendingCount === 0 && !this.#hasWatermark;
  }

  /** Sets the results of the first records of a part. The watermark is accepted after the last one. */
  add({ indexes, hasWatermark }: BatchPart, ranges: readonly ResultRange[]): void {
    let at = 0;
    for (const { result, count } of ranges) {
      for (let i = 0; i < count; i++) this.#results[indexes[at++] ?? 0] = result;
    }
    this.#pendingCount -= at;
    if (hasWatermark && at === indexes.length) this.#hasWatermark = false;
  }

  /** What has no result yet, by the owner of its partition. */
  pendingParts(ownerOf: (partition: PartitionId | undefined) => NodeId): Map<NodeId, BatchPart> {
    const { records: { ranges }, watermark } = this.batch;
    const pending = new Map<NodeId, number[]>();
    for (const { from, count, id } of ranges) {
      const owner = ownerOf(id);
      const indexes = pending.get(owner) ?? [];
      for (let i = from; i < from + count; i++) {
        if (this.#results[i] === undefined) indexes.push(i);
      }
      if (indexes.length > 0) pending.set(owner, indexes);
    }
    const watermarkOwner = this.#hasWatermark ? ownerOf(watermark) : undefined;
    if (watermarkOwner !== undefined && !pending.has(watermarkOwner)) {
      pending.set(watermarkOwner, []);
    }
    return new Map(
      Array.from(pending, ([owner, indexes]) => {
        return [owner, { indexes, hasWatermark: owner === watermarkOwner }];
      }),
    );
  }

  ranges(): ResultRange[] {
    const ranges: { result: RecordResult; count: number }[] = [];
    for (const result of this.#results) {
      const last = ranges.at(-1);
      if (result === undefined) break;
      if (last?.result === result) last.count++;
      else ranges.push({ result, count: 1 });
    }
    return ranges;
  }
}

export function encodePart(
  { records, watermark }: RecordBatch,
  { indexes, hasWatermark }: BatchPart,
): Uint8Array {
  const bytes = indexes.reduce((sum, i) => sum + records.recordBytes(i) + 8, 64);
  const writer = new ProtobufWriter(bytes);
  for (const i of indexes) writer.bytes(2, records.record(i));
  if (hasWatermark && watermark !== undefined) encodeWatermark(writer, 3, watermark);
  return writer.finish();
}
