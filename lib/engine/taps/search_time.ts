import { type Clock, type Millis, TAP_LIMITS } from "../../base/mod.ts";

/** The time that the taps of a node share for their expressions. */
export class SearchTime {
  #leftMs: Millis = TAP_LIMITS.searchBurstMs;
  #refilledAt: Millis;

  constructor(private readonly clock: Clock) {
    this.#refilledAt = clock.monotonic();
  }

  /** Returns the items that match, and how many there was no time for. */
  filter<T>(items: readonly T[], matches: (item: T) => boolean): readonly [T[], number] {
    const { searchBurstMs, searchShare } = TAP_LIMITS;
    const start = this.clock.monotonic();
    const leftMs = Math.min(searchBurstMs, this.#leftMs + (start - this.#refilledAt) * searchShare);
    const found: T[] = [];
    let [now, count] = [start, 0];
    for (const item of items) {
      if (now - start >= leftMs) break;
      if (matches(item)) found.push(item);
      now = this.clock.monotonic();
      count++;
    }
    this.#leftMs = leftMs - (now - start);
    this.#refilledAt = start;
    return [found, items.length - count];
  }
}
