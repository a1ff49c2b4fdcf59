import { type Millis, STEP_LIMITS } from "../base/mod.ts";
import type { StepContext } from "./step.ts";

/** Synchronous work that yields wherever it may pause. */
export type Work<T> = Generator<void, T, void>;

type Time = Pick<StepContext, "clock" | "timers">;

/** A timer that takes longer has waited for other work, and not for the system. */
const [QUIET_MS, MAX_WAITS] = [2.6, 4];

/** Lets other work of the node run every `sliceMs`, also over many short calls. */
export class Slices {
  #until: Millis;

  constructor(private readonly time: Time) {
    this.#until = time.clock.monotonic() + STEP_LIMITS.sliceMs;
  }

  isOver(): boolean {
    return this.time.clock.monotonic() >= this.#until;
  }

  /** The runtime looks at its sockets only when nothing else is ready, so this waits for a quiet moment. */
  async pause(): Promise<void> {
    const { clock, timers } = this.time;
    let now = clock.monotonic();
    for (let i = 0; i < MAX_WAITS; i++) {
      const start = now;
      await new Promise<void>((resolve) => timers.after(0, resolve));
      if ((now = clock.monotonic()) - start <= QUIET_MS) break;
    }
    this.#until = now + STEP_LIMITS.sliceMs;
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
