import type { Millis } from "../../base/mod.ts";

/** Pushes whose times differ by less share an entry. */
const PRECISION_MS: Millis = 1_000;

/** Since when the records of a partition that are not committed have been in their source. */
export class UnfinishedPushes {
  readonly #pushes: { last: bigint; readonly at: Millis }[] = [];

  constructor(private readonly committedOffset: () => bigint) {}

  /** Call it before the push, which can wait for room. `last` is its highest number. */
  add(last: bigint, at: Millis): void {
    this.#dropCommitted();
    const newest = this.#pushes.at(-1);
    if (newest !== undefined && Math.abs(at - newest.at) < PRECISION_MS) newest.last = last;
    else this.#pushes.push({ last, at });
  }

  get oldestAt(): Millis | undefined {
    this.#dropCommitted();
    return this.#pushes[0]?.at;
  }

  #dropCommitted(): void {
    const offset = this.committedOffset();
    const count = this.#pushes.findIndex(({ last }) => last > offset);
    this.#pushes.splice(0, count < 0 ? Infinity : count);
  }
}
