import { API_LIMITS, type Clock, type Millis } from "../../../base/mod.ts";

type Reading = { readonly count: number; readonly at: Millis };

/** Computes rates from counts that requests have read, since nodes only have counts. */
export class RateMeter {
  /** By counter, oldest first. */
  readonly #readings = new Map<string, Reading[]>();
  #sweptAt: Millis = -Infinity;

  constructor(private readonly clock: Pick<Clock, "monotonic">) {}

  /** Increase per second over the readings of the last seconds; null if that is unknown. */
  read(counter: string, count: number): number | null {
    const now = this.clock.monotonic();
    const readings = this.#readings.get(counter) ?? this.#add(counter, now);
    const previous = readings.at(-1);
    const elapsed = now - (previous?.at ?? -Infinity);
    if (elapsed >= API_LIMITS.rateReadingMs) {
      // A count drops when a node restarts.
      const hasDropped = count < (previous?.count ?? 0);
      if (hasDropped || elapsed > API_LIMITS.rateWindowMaxMs) readings.length = 0;
      readings.push({ count, at: now });
      while (now - (readings[1]?.at ?? now) >= API_LIMITS.rateWindowMs) readings.shift();
    }
    const first = readings[0]!;
    const last = readings.at(-1)!;
    return first === last ? null : (last.count - first.count) * 1_000 / (last.at - first.at);
  }

  #add(counter: string, now: Millis): Reading[] {
    this.#removeOutdated(now);
    // Those in use are back with the next request.
    if (this.#readings.size >= API_LIMITS.counters) this.#readings.clear();
    return this.#readings.getOrInsert(counter, []);
  }

  /** An outdated reading gives no rate, and can be that of a deleted pipeline. */
  #removeOutdated(now: Millis): void {
    if (now - this.#sweptAt <= API_LIMITS.rateWindowMaxMs) return;
    this.#sweptAt = now;
    for (const [counter, readings] of this.#readings) {
      if (now - readings.at(-1)!.at > API_LIMITS.rateWindowMaxMs) this.#readings.delete(counter);
    }
  }
}
