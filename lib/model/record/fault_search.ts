/**
 * Chooses the records of each call, in order. After a call has failed as a whole, its records are sent in
 * halves until the bad one is alone. The calls then grow again. Records are positions in a list of the caller.
 */
export class FaultSearch {
  readonly #positions: number[];
  /** Those before it have an answer. */
  #at = 0;
  /** Records per call. It stays low up to `#failedEnd`, the end of the last call that failed. */
  #limit: number;
  #failedEnd = 0;

  constructor(positions: readonly number[]) {
    this.#positions = positions.slice();
    this.#limit = positions.length;
  }

  /** The records without an answer. */
  get open(): number[] {
    return this.#positions.slice(this.#at);
  }

  get openCount(): number {
    return this.#positions.length - this.#at;
  }

  /** Whether a failure still limits the calls. */
  get isNarrow(): boolean {
    return this.openCount > 0 && this.#limit < this.#positions.length;
  }

  /** The records of the next call; none at the end. */
  next(maxCount: number = Infinity): number[] {
    return this.#positions.slice(this.#at, this.#at + Math.min(this.#limit, maxCount));
  }

  /** The next `count` records have an answer, except for those in `rest`. */
  onAnswered(count: number, rest: readonly number[] = []): void {
    this.#at += count - rest.length;
    rest.forEach((position, i) => this.#positions[this.#at + i] = position);
    if (rest.length === 0 && this.#at >= this.#failedEnd) this.#limit *= 2;
  }

  /** One of the next `count` records may have failed their call. */
  onFailed(count: number): void {
    this.#limit = Math.ceil(count / 2);
    this.#failedEnd = this.#at + count;
  }

  /** Lets the next call have all open records. */
  widen(): void {
    this.#limit = this.#positions.length;
  }
}
