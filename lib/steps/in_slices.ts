import { type Millis, STEP_LIMITS } from "../base/mod.ts";
import { yieldToIo } from "../base/wait.ts";
import type { StepContext } from "./step.ts";

/** Synchronous work that yields wherever it may pause. */
export type Work<T> = Generator<void, T, void>;

type Time = Pick<StepContext, "clock" | "timers">;

/** Lets other work of the node run every `sliceMs`, also over many short calls. */
export class Slices {
  #until: Millis;

  constructor(private readonly time: Time) {
    this.#until = time.clock.monotonic() + STEP_LIMITS.sliceMs;
  }

  isOver(): boolean {
    return this.time.clock.monotonic() >= this.#until;
  }

  async pause(): Promise<void> {
    const { clock, timers } = this.time;
    await yieldToIo(timers);
    this.#until = clock.monotonic() + STEP_LIMITS.sliceMs;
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
