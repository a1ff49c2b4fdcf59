import {
  type Cancel,
  type Clock,
  type Millis,
  STEP_LIMITS,
  type Timers,
} from "../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";

/** Ends a slice at every look at the clock, so `pauseCount` is the number of chances that some work has to pause. */
export class HurriedTime implements Clock, Timers {
  pauseCount = 0;
  #nowMs: Millis = 0;

  monotonic(): Millis {
    return this.#nowMs += STEP_LIMITS.sliceMs;
  }

  wall(): Millis {
    return systemClock.wall();
  }

  after(delayMs: Millis, callback: () => void): Cancel {
    return systemTimers.after(delayMs, callback);
  }

  afterIo(callback: () => void): void {
    this.pauseCount++;
    callback();
  }
}
