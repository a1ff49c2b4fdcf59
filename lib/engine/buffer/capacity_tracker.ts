import { BACKPRESSURE_LEVELS, type BackpressureLevel } from "./backpressure.ts";

/** Usage at which each level starts: three steps from the threshold to the limit. */
function levelStarts(limit: number, threshold: number): number[] {
  const start = (share: number) => limit * (threshold + (1 - threshold) * share);
  return [0, start(0), start(1 / 3), start(2 / 3), limit];
}

/**
 * Tracks how much of a capacity is in use. The backpressure level has hysteresis: it falls a little
 * below the usage at which it rises, so that it does not flap.
 */
export class CapacityTracker {
  #used = 0;
  #level = 0;
  readonly #starts: readonly number[];
  /** A quarter of a step, and at least 1. */
  readonly #hysteresis: number;

  /** `threshold`: share of the limit at which backpressure starts. */
  constructor(readonly limit: number, readonly threshold: number) {
    this.#starts = levelStarts(limit, threshold);
    this.#hysteresis = Math.max(1, limit * (1 - threshold) / 12);
  }

  get used(): number {
    return this.#used;
  }

  get free(): number {
    return Math.max(0, this.limit - this.#used);
  }

  get level(): BackpressureLevel {
    return BACKPRESSURE_LEVELS[this.#level] ?? "none";
  }

  /** Scales credits: 1 below the threshold, then falls to 0 at the limit. */
  get creditFactor(): number {
    if (this.threshold >= 1) return 1;
    const above = this.#used / this.limit - this.threshold;
    return Math.min(1, Math.max(0, 1 - above / (1 - this.threshold)));
  }

  /** Number of records that must leave until the level is "none". */
  get excess(): number {
    return Math.max(0, this.#used - Math.max(0, (this.#starts[1] ?? 0) - this.#hysteresis));
  }

  /** `count` is negative when records leave. */
  add(count: number): void {
    this.#used += count;
    while (this.#level < 4 && this.#used > 0 && this.#hasReached(this.#level + 1)) this.#level++;
    while (this.#level > 0 && this.#isBelow(this.#level)) this.#level--;
  }

  #hasReached(level: number): boolean {
    return this.#used >= (this.#starts[level] ?? Infinity);
  }

  #isBelow(level: number): boolean {
    return this.#used === 0 || this.#used <= (this.#starts[level] ?? 0) - this.#hysteresis;
  }
}
