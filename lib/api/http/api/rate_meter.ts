import { API_LIMITS, type Clock, type Millis } from "../../../base/mod.ts";

type Reading = { count: number; at: Millis; perSecond: number | null };

/** Computes rates from counts that requests have read, since nodes only have counts. */
export class RateMeter {
  readonly #readings = new Map<string, Reading>();
  #sweptAt: Millis = -Infinity;

  constructor(private readonly clock: Pick<Clock, "monotonic">) {}

  /** Increase per second since the previous reading; null if that is unknown. */
  read(counter: string, count: number): number | null {
    const now = this.clock.monotonic();
    const reading = this.#readings.get(counter) ?? this.#add(counter, count, now);
    const elapsed = now - reading.at;
    if (elapsed > API_LIMITS.rateWindowMaxMs) {
      Object.assign(reading, { count, at: now, perSecond: null });
    } else if (elapsed >= API_LIMITS.rateWindowMinMs) {
      // A count drops when a node restarts.
      const perSecond = count < reading.count ? null : (count - reading.count) * 1_000 / elapsed;
      Object.assign(reading, { count, at: now, perSecond });
    }
    return reading.perSecond;
  }

  #add(counter: string, count: number, at: Millis): Reading {
    this.#removeOutdated(at);
    // Those in use are back with the next request.
    if (this.#readings.size >= API_LIMITS.counters) this.#readings.clear();
    const reading = { count, at, perSecond: null };
    this.#readings.set(counter, reading);
    return reading;
  }

  /** An outdated reading gives no rate, and can be that of a deleted pipeline. */
  #removeOutdated(now: Millis): void {
    if (now - this.#sweptAt <= API_LIMITS.rateWindowMaxMs) return;
    this.#sweptAt = now;
    for (const [counter, { at }] of this.#readings) {
      if (now - at > API_LIMITS.rateWindowMaxMs) this.#readings.delete(counter);
    }
  }
}
