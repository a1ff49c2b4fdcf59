import { type Cancel, type Millis, RECORD_LIMITS, type Timers } from "../../base/mod.ts";
import type { KeyWindow, RecordBuffer } from "../buffer/mod.ts";

/** A key stays for one to two intervals, which is longer than a node repeats a post. */
const INTERVAL_MS: Millis = 2 * RECORD_LIMITS.postWaitMs;

/** Expires the transient keys of all sources. A node without such keys has no timer. */
export class KeyExpiry {
  readonly #windows = new Set<KeyWindow>();
  #cancelTimer: Cancel | undefined;

  constructor(private readonly buffer: RecordBuffer, private readonly timers: Timers) {
    buffer.onTransientKey = (window) => this.#watch(window);
    for (const { keys } of buffer.sources()) this.#watch(keys);
  }

  stop(): void {
    this.buffer.onTransientKey = () => {};
    this.#cancelTimer?.();
  }

  #watch(window: KeyWindow): void {
    if (window.transientCount === 0) return;
    this.#windows.add(window);
    this.#cancelTimer ??= this.timers.after(INTERVAL_MS, () => this.#expire());
  }

  #expire(): void {
    const windows = [...this.#windows];
    this.#windows.clear();
    this.#cancelTimer = undefined;
    for (const window of windows) {
      window.expire();
      this.#watch(window);
    }
  }
}
