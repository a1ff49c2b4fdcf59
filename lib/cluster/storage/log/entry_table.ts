import type { LogIndex, Term } from "../../../base/mod.ts";
import type { LogPosition } from "../../raft/mod.ts";

/** The position before the first stored entry, with the checksum that the next one includes. */
export type LogBase = LogPosition & { readonly checksum: number };

/** What the store keeps in memory for each entry. */
export type EntryInfo = {
  readonly checksum: number;
  readonly term: Term;
  /** For the first entry of a group, the number of keys that the group occupies; otherwise 0. */
  readonly parts: number;
};

/** The EntryInfo of the base and of all stored entries, 13 bytes each. */
export class EntryTable {
  #baseIndex: LogIndex;
  #checksums = new Uint32Array(1_024);
  #terms = new Float64Array(1_024);
  #parts = new Uint8Array(1_024);
  #head = 0;
  /** Includes the base. */
  #count = 0;

  constructor({ index, term, checksum }: LogBase) {
    this.#baseIndex = index;
    this.push({ term, checksum, parts: 0 });
  }

  get base(): LogBase {
    const { term, checksum } = this.at(this.#baseIndex);
    return { index: this.#baseIndex, term, checksum };
  }

  get lastIndex(): LogIndex {
    return this.#baseIndex + this.#count - 1;
  }

  push({ checksum, term, parts }: EntryInfo): void {
    if (this.#head + this.#count === this.#checksums.length) this.#grow();
    const at = this.#head + this.#count;
    this.#checksums[at] = checksum;
    this.#terms[at] = term;
    this.#parts[at] = parts;
    this.#count++;
  }

  /** Throws RangeError if `index` is neither the base nor a stored entry. */
  at(index: LogIndex): EntryInfo {
    const isStored = index >= this.#baseIndex && index <= this.lastIndex;
    if (!isStored) throw new RangeError(`log entry ${index} is not stored`);
    const at = this.#head + index - this.#baseIndex;
    return { checksum: this.#checksums[at]!, term: this.#terms[at]!, parts: this.#parts[at]! };
  }

  /** Undefined if `index` is neither the base nor a stored entry. */
  checksumAt(index: LogIndex): number | undefined {
    const isStored = index >= this.#baseIndex && index <= this.lastIndex;
    return isStored ? this.at(index).checksum : undefined;
  }

  /** The first entry of the group that contains `index`. */
  groupStart(index: LogIndex): LogIndex {
    let start = index;
    while (this.at(start).parts === 0) start--;
    return start;
  }

  /** Makes `index` the first entry of a group with one key. */
  startGroup(index: LogIndex): void {
    this.#parts[this.#head + index - this.#baseIndex] = 1;
  }

  /** `index` must be after the base. */
  truncateFrom(index: LogIndex): void {
    this.#count = Math.min(this.#count, index - this.#baseIndex);
  }

  /** Makes the entry at `index` the base. */
  compactTo(index: LogIndex): void {
    const dropped = index - this.#baseIndex;
    this.#head += dropped;
    this.#baseIndex += dropped;
    this.#count -= dropped;
  }

  /** Moves the entries to the front, into larger arrays if more than half of the space is used. */
  #grow(): void {
    const length = this.#checksums.length;
    const capacity = this.#count * 2 > length ? length * 2 : length;
    this.#checksums = copyInto(this.#checksums, new Uint32Array(capacity), this.#head, this.#count);
    this.#terms = copyInto(this.#terms, new Float64Array(capacity), this.#head, this.#count);
    this.#parts = copyInto(this.#parts, new Uint8Array(capacity), this.#head, this.#count);
    this.#head = 0;
  }
}

function copyInto<T extends Uint32Array | Float64Array | Uint8Array>(
  from: T,
  to: T,
  head: number,
  count: number,
): T {
  to.set(from.subarray(head, head + count));
  return to;
}
