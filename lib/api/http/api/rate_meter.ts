import { API_LIMITS, type Clock, type Millis } from "../../../base/mod.ts";

type Reading = { count: number; at: Millis; perSecond: number | null };

/** Computes rates from counts that requests have read, since nodes only have counts. */
export class RateMeter {
  readonly #readings = new Map<string, Reading>();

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
    // Those in use are back with the next request.
    if (this.#readings.size >= API_LIMITS.counters) this.#readings.clear();
    const reading = { count, at, perSecond: null };
    this.#readings.set(counter, reading);
    return reading;
  }
}
