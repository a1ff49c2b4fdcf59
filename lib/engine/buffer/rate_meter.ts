import type { Millis } from "../../base/mod.ts";

const WINDOW_MS = 1_000;

/** Events per second, measured over the last complete window. */
export class RateMeter {
  #windowStart: Millis = 0;
  #count = 0;
  #perSecond = 0;

  add(now: Millis, count = 1): void {
    this.#roll(now);
    this.#count += count;
  }

  perSecond(now: Millis): number {
    this.#roll(now);
    return this.#perSecond;
  }

  #roll(now: Millis): void {
    const elapsed = now - this.#windowStart;
    if (elapsed < WINDOW_MS) return;
    this.#perSecond = this.#count * 1_000 / elapsed;
    this.#windowStart = now;
    this.#count = 0;
  }
}
