/** Indexes of the records of a run, in one bit for each. */
export class IndexSet {
  readonly #bits: Uint8Array;

  private constructor(indexes: readonly number[]) {
    const bits = this.#bits = new Uint8Array(((indexes.at(-1) ?? 0) >>> 3) + 1);
    for (const index of indexes) bits[index >>> 3]! |= 1 << (index & 7);
  }

  /** `indexes` rise. Undefined if there are none. */
  static of(indexes: readonly number[]): IndexSet | undefined {
    return indexes.length === 0 ? undefined : new IndexSet(indexes);
  }

  has(index: number): boolean {
    return ((this.#bits[index >>> 3] ?? 0) >>> (index & 7) & 1) === 1;
  }
}
