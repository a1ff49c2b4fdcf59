import { copyBytes } from "../../base/mod.ts";
import type { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { hasTransactionMark, isAnnotated, type RecordId } from "../../model/record/mod.ts";

/**
 * Records of a batch that differ only in their sequence numbers, which rise: same partition, no
 * idempotency keys, valid size. Any other record has a range of its own.
 */
export type RecordRange = {
  /** Index of the first record. */
  readonly from: number;
  readonly count: number;
  /** Id of the first record; undefined if it has none. */
  readonly id: RecordId | undefined;
  /** The numbers, less any one offset. Undefined if they are consecutive. */
  readonly distances?: Float64Array | undefined;
};

/** Number of the record at `index` of a range, minus that of its first record. */
export function distanceIn({ distances }: RecordRange, index: number): number {
  return distances === undefined ? index : (distances[index] ?? 0) - (distances[0] ?? 0);
}

/** Numbers per record: start and end of the record, start and end of its id. */
const OFFSETS = 4;

/** Index over the records of an encoded batch. Nothing is decoded or copied until it is needed. */
export class BatchRecords {
  readonly ranges: RecordRange[] = [];
  #length = 0;
  #offsets: Uint32Array;
  /** Ids that were merged from several occurrences, by index. */
  #mergedIds: Map<number, Uint8Array> | undefined;

  constructor(private readonly bytes: Uint8Array, expectedCount = 1) {
    this.#offsets = new Uint32Array(OFFSETS * expectedCount);
  }

  get length(): number {
    return this.#length;
  }

  record(index: number): Uint8Array {
    return this.bytes.subarray(this.#offset(index, 0), this.#offset(index, 1));
  }

  recordBytes(index: number): number {
    return this.#offset(index, 1) - this.#offset(index, 0);
  }

  hasAnnotation({ from, count }: RecordRange): boolean {
    for (let i = from; i < from + count; i++) {
      if (isAnnotated(this.bytes, this.#offset(i, 0))) return true;
    }
    return false;
  }

  isWithinTransaction(index: number): boolean {
    return hasTransactionMark(this.bytes, this.#offset(index, 0));
  }

  copyRecord(index: number, target: Uint8Array, at: number): void {
    copyBytes(this.bytes, this.#offset(index, 0), this.#offset(index, 1), target, at);
  }

  /** The encoded id; empty if the record has none. */
  id(index: number): Uint8Array {
    return this.#mergedIds?.get(index) ??
      this.bytes.subarray(this.#offset(index, 2), this.#offset(index, 3));
  }

  idBytes(index: number): number {
    const merged = this.#mergedIds?.get(index);
    return merged?.length ?? this.#offset(index, 3) - this.#offset(index, 2);
  }

  copyId(index: number, target: Uint8Array, at: number): void {
    const merged = this.#mergedIds?.get(index);
    if (merged !== undefined) target.set(merged, at);
    else copyBytes(this.bytes, this.#offset(index, 2), this.#offset(index, 3), target, at);
  }

  appendId(index: number, writer: ProtobufWriter): void {
    const merged = this.#mergedIds?.get(index);
    if (merged !== undefined) writer.append(merged);
    else writer.append(this.bytes, this.#offset(index, 2), this.#offset(index, 3));
  }

  /** `mergedId` is set if the id does not lie in one piece. */
  add(from: number, to: number, idFrom: number, idTo: number, mergedId?: Uint8Array): void {
    const at = this.#length * OFFSETS;
    if (at === this.#offsets.length) {
      const larger = new Uint32Array(4 * at);
      larger.set(this.#offsets);
      this.#offsets = larger;
    }
    this.#offsets[at] = from;
    this.#offsets[at + 1] = to;
    this.#offsets[at + 2] = idFrom;
    this.#offsets[at + 3] = idTo;
    if (mergedId !== undefined) (this.#mergedIds ??= new Map()).set(this.#length, mergedId);
    this.#length++;
  }

  #offset(index: number, which: number): number {
    return this.#offsets[index * OFFSETS + which] ?? 0;
  }
}
