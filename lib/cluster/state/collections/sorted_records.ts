import { lowerBound } from "../../../base/mod.ts";

/** Blocks are split at this length: short enough to shift cheaply, long enough to be few. */
const BLOCK_RECORDS = 512;

/**
 * Records sorted by key. Lookups and changes take about O(log n), and neither a list nor a snapshot
 * has to sort. Takes 8 to 16 bytes per record, where a Map takes 40.
 *
 * A B+ tree of two levels, like the sorted list of Grant Jenks' `sortedcontainers`: blocks of up
 * to 512 records, found by binary search.
 */
export class SortedRecords<T, K = string> {
  /** Sorted; no block is empty. */
  #blocks: T[][] = [];
  /** Blocks that an iterator of `iterateSnapshot` may still read: copied before they change. */
  readonly #shared = new WeakSet<T[]>();

  /** The default order is that of numbers, or of the code units of strings. */
  constructor(
    private readonly keyOf: (record: T) => K,
    private readonly isLess: (a: K, b: K) => boolean = (a, b) => a < b,
  ) {}

  /** Replaces all records. `sorted` must be in order, with unique keys. */
  load(sorted: readonly T[]): void {
    this.#blocks = [];
    for (let start = 0; start < sorted.length; start += BLOCK_RECORDS) {
      this.#blocks.push(sorted.slice(start, start + BLOCK_RECORDS));
    }
  }

  /** Adds `record`, or replaces the one with the same key. */
  put(record: T): void {
    const key = this.keyOf(record);
    const blockIndex = Math.min(this.#findBlock(key), this.#blocks.length - 1);
    const block = this.#writableBlock(blockIndex);
    if (block === undefined) {
      this.#blocks.push([record]);
      return;
    }
    const index = this.#findIndex(block, key);
    if (this.#hasKeyAt(block, index, key)) {
      block[index] = record;
      return;
    }
    block.splice(index, 0, record);
    if (block.length > BLOCK_RECORDS) this.#split(blockIndex, block, index);
  }

  remove(key: K): void {
    const blockIndex = this.#findBlock(key);
    const block = this.#writableBlock(blockIndex);
    if (block === undefined) return;
    const index = this.#findIndex(block, key);
    if (!this.#hasKeyAt(block, index, key)) return;
    block.splice(index, 1);
    if (block.length === 0) this.#blocks.splice(blockIndex, 1);
  }

  /** The record with the lowest key. */
  get first(): T | undefined {
    return this.#blocks[0]?.[0];
  }

  /** All records, sorted. O(n), but copies only pointers. */
  toArray(): T[] {
    const none: T[] = [];
    return none.concat(...this.#blocks);
  }

  /**
   * Iterates over the records as they are now, unaffected by later changes. Copies only a few
   * hundred pointers for 200,000 records: blocks are shared until they change.
   */
  iterateSnapshot(): Iterator<T> {
    for (const block of this.#blocks) this.#shared.add(block);
    return iterateBlocks([...this.#blocks]);
  }

  /** The records with `from` <= key < `to`. */
  range(from: K, to: K): T[] {
    const found: T[][] = [];
    for (let i = this.#findBlock(from); i < this.#blocks.length; i++) {
      const block = this.#blocks[i]!;
      const end = this.#findIndex(block, to);
      found.push(block.slice(found.length === 0 ? this.#findIndex(block, from) : 0, end));
      if (end < block.length) break;
    }
    const none: T[] = [];
    return none.concat(...found);
  }

  /** The records with `from` <= key. They must not change meanwhile. */
  *startingAt(from: K): Generator<T> {
    const first = this.#findBlock(from);
    for (const [i, block] of this.#blocks.slice(first).entries()) {
      yield* i === 0 ? block.slice(this.#findIndex(block, from)) : block;
    }
  }

  [Symbol.iterator](): Generator<T> {
    return iterateBlocks(this.#blocks);
  }

  #writableBlock(blockIndex: number): T[] | undefined {
    const block = this.#blocks[blockIndex];
    if (block === undefined || !this.#shared.has(block)) return block;
    return this.#blocks[blockIndex] = [...block];
  }

  /** Splits in halves; but a block that grew at its end stays full, since appends tend to go on. */
  #split(blockIndex: number, block: T[], insertedAt: number): void {
    const appended = insertedAt === block.length - 1;
    const tail = block.splice(appended ? BLOCK_RECORDS : BLOCK_RECORDS / 2);
    this.#blocks.splice(blockIndex + 1, 0, tail);
  }

  /** The index of the first block whose last key is not less than `key`. */
  #findBlock(key: K): number {
    return lowerBound(0, this.#blocks.length, (i) => {
      const last = this.#blocks[i]!.at(-1);
      return last !== undefined && this.isLess(this.keyOf(last), key);
    });
  }

  /** The index of the first record whose key is not less than `key`. */
  #findIndex(block: readonly T[], key: K): number {
    return lowerBound(0, block.length, (i) => this.isLess(this.keyOf(block[i]!), key));
  }

  /** `index` must come from `#findIndex`: the record there has `key` or a greater one. */
  #hasKeyAt(block: readonly T[], index: number, key: K): boolean {
    const found = block[index];
    return found !== undefined && !this.isLess(key, this.keyOf(found));
  }
}

function* iterateBlocks<T>(blocks: Iterable<readonly T[]>): Generator<T> {
  for (const block of blocks) yield* block;
}
