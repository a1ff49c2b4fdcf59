import type { ItemState, PackedItems } from "../../cluster/storage/mod.ts";
import { HEAD_PREFIX_BYTES, writeHeadPrefix } from "../store/item_head.ts";
import type { BatchRecords } from "../wire/batch_records.ts";

/** State of an item that waits for all its pipelines. */
export const WAITING: ItemState = 1;

/** Consecutive records of a batch, to be stored without copying them first. */
export class PushedItems implements PackedItems {
  readonly state = WAITING;
  #count = 0;

  /** `suffix` is appended to every record. `ownId` replaces the id in the head of a single one. */
  constructor(
    private readonly records: BatchRecords,
    private readonly from: number,
    private readonly audienceId: number,
    private readonly suffix: Uint8Array,
    private readonly ownId?: Uint8Array,
  ) {}

  get length(): number {
    return this.#count;
  }

  /** Whether the record at `index` is the next one. */
  isFollowedBy(records: BatchRecords, index: number): boolean {
    return records === this.records && index === this.from + this.#count;
  }

  /** Adds the next `count` records. */
  extend(count: number): void {
    this.#count += count;
  }

  headBytes(index: number): number {
    return HEAD_PREFIX_BYTES + (this.ownId?.length ?? this.records.idBytes(this.from + index));
  }

  copyHead(index: number, target: Uint8Array, at: number): void {
    writeHeadPrefix(
      target,
      at,
      this.audienceId,
      this.records.isWithinTransaction(this.from + index),
    );
    if (this.ownId !== undefined) target.set(this.ownId, at + HEAD_PREFIX_BYTES);
    else this.records.copyId(this.from + index, target, at + HEAD_PREFIX_BYTES);
  }

  payloadBytes(index: number): number {
    return this.records.recordBytes(this.from + index) + this.suffix.length;
  }

  copyPayload(index: number, target: Uint8Array, at: number): void {
    const record = this.from + index;
    this.records.copyRecord(record, target, at);
    target.set(this.suffix, at + this.records.recordBytes(record));
  }
}
