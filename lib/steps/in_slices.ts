import { type Millis, STEP_LIMITS } from "../base/mod.ts";
import { yieldToIo } from "../base/wait.ts";
import type { StepContext } from "./step.ts";

/** Synchronous work that yields wherever it may pause. */
export type Work<T> = Generator<void, T, void>;

type Time = Pick<StepContext, "clock" | "timers">;

/** About the time of a request to a server nearby. */
const SHORT_SLICE_MS: Millis = 0.5;

/** Lets other work of the node run every `sliceMs`, also over many short calls. */
export class Slices {
  #until: Millis;
  #lengthMs: Millis = STEP_LIMITS.sliceMs;

  constructor(private readonly time: Time) {
    this.#until = time.clock.monotonic() + STEP_LIMITS.sliceMs;
  }

  isOver(): boolean {
    return this.time.clock.monotonic() >= this.#until;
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
}

export async function inSlices<T>(time: Time, work: Work<T>): Promise<T> {
  const slices = new Slices(time);
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
    if (slices.isOver()) await slices.pause();
  }
}

/** Runs the work without a pause. */
export function finish<T>(work: Work<T>): T {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}
