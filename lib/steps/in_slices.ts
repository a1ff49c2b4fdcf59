import { type Millis, STEP_LIMITS, type Work } from "../base/mod.ts";
import { yieldToIo } from "../base/wait.ts";
import type { StepContext } from "./step.ts";

export { finish, type Work } from "../base/mod.ts";

export type Time = Pick<StepContext, "clock" | "timers">;

/** About the time of a request to a server nearby. */
const SHORT_SLICE_MS: Millis = 0.5;

/** Lets other work of the node run every `sliceMs`, also over many short calls. */
export class Slices {
  #until: Millis;
  #lengthMs: Millis = STEP_LIMITS.sliceMs;
  #timedMs: Millis = 0;

  constructor(private readonly time: Time) {
    this.#until = time.clock.monotonic() + STEP_LIMITS.sliceMs;
  }

  isOver(): boolean {
    return this.time.clock.monotonic() >= this.#until;
  }

  /** Runs `work`, and adds its duration to the result of `takeTimedMs`. */
  timed<T>(work: () => T): T {
    const startedAt = this.time.clock.monotonic();
    const result = work();
    this.#timedMs += this.time.clock.monotonic() - startedAt;
    return result;
  }

  takeTimedMs(): Millis {
    const timedMs = this.#timedMs;
    this.#timedMs = 0;
    return timedMs;
  }

  /** The next slice is short, and each one after it twice as long. */
  startShort(): void {
    this.#lengthMs = SHORT_SLICE_MS / 2;
    this.#until = Math.min(this.#until, this.time.clock.monotonic() + SHORT_SLICE_MS);
  }

  async pause(): Promise<void> {
    const { clock, timers } = this.time;
    await yieldToIo(timers);
    this.#lengthMs = Math.min(2 * this.#lengthMs, STEP_LIMITS.sliceMs);
    this.#until = clock.monotonic() + this.#lengthMs;
  }

  async run<T>(work: Work<T>): Promise<T> {
    for (;;) {
      const next = work.next();
      if (next.done) return next.value;
      if (this.isOver()) await this.pause();
    }
  }
}

export function inSlices<T>(time: Time, work: Work<T>): Promise<T> {
  return new Slices(time).run(work);
}
