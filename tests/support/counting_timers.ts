import type { Cancel, Timers } from "../../lib/base/mod.ts";
import { systemTimers } from "../../lib/base/system.ts";
import { eventually } from "./eventually.ts";

/** Real timers that let a test wait for rounds of a polling or retry loop, however long they take. */
export class CountingTimers implements Timers {
  #firedCount = 0;

  after(delayMs: number, callback: () => void): Cancel {
    return systemTimers.after(delayMs, () => {
      this.#firedCount++;
      callback();
    });
  }

  /** Waits until `count` more timers have fired. */
  waitFor(count: number): Promise<void> {
    const goal = this.#firedCount + count;
    return eventually(`${count} timers have fired`, () => this.#firedCount >= goal);
  }
}
