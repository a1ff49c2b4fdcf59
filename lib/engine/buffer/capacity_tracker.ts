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
  #exemptCount = 0;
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

  get exemptCount(): number {
    return this.#exemptCount;
  }

  /** The part of `used` that counts against the limit. */
  get counted(): number {
    return Math.max(0, this.#used - this.#exemptCount);
  }

  get free(): number {
    return Math.max(0, this.limit - this.counted);
  }

  get level(): BackpressureLevel {
    return BACKPRESSURE_LEVELS[this.#level] ?? "none";
  }

  /** Scales credits: 1 below the threshold, then falls to 0 at the limit. */
  get creditFactor(): number {
    if (this.threshold >= 1) return 1;
    const above = this.counted / this.limit - this.threshold;
    return Math.min(1, Math.max(0, 1 - above / (1 - this.threshold)));
  }

  /** Number of records that must leave until the level is "none". */
  get excess(): number {
    return Math.max(0, this.counted - Math.max(0, (this.#starts[1] ?? 0) - this.#hysteresis));
  }

  /** `count` is negative when records leave. */
  add(count: number): void {
    this.#used += count;
    this.#updateLevel();
  }

  /** Takes records out of the limit. With a negative `count`, they count again. */
  exempt(count: number): void {
    this.#exemptCount += count;
    this.#updateLevel();
  }

  #updateLevel(): void {
    while (this.#level < 4 && this.counted > 0 && this.#hasReached(this.#level + 1)) this.#level++;
    while (this.#level > 0 && this.#isBelow(this.#level)) this.#level--;
  }

  #hasReached(level: number): boolean {
    return this.counted >= (this.#starts[level] ?? Infinity);
  }

  #isBelow(level: number): boolean {
    return this.counted === 0 || this.counted <= (this.#starts[level] ?? 0) - this.#hysteresis;
  }
}
