/** Group commit for any call. Separate from `mod.ts`, since pure folders may not wait. */
import type { Cancel, Millis, Timers } from "./time.ts";

/** The longest wait for the previous group, which can be stuck. */
const GATHER_MS: Millis = 20;

type Call<Input, Output> = {
  readonly input: Input;
  readonly resolve: (output: Output | Promise<Output>) => void;
  readonly reject: (error: unknown) => void;
};

/** Gathers calls while a group runs, and runs them as the next group. A call never joins a group that has started. */
export class SharedCalls<Input, Output> {
  #waiting: Call<Input, Output>[] = [];
  /** The group that has started last, while it runs. */
  #running: readonly Call<Input, Output>[] | undefined;
  #cancelTimer: Cancel | undefined;

  /** `run` returns an output for each input. Its failure is that of all calls in the group. */
  constructor(
    private readonly timers: Timers,
    private readonly run: (inputs: Input[]) => Promise<readonly (Output | Promise<Output>)[]>,
    private readonly maxCalls: number = Infinity,
  ) {}

  call(input: Input): Promise<Output> {
    return new Promise((resolve, reject) => {
      const count = this.#waiting.push({ input, resolve, reject });
      if (this.#running === undefined || count >= this.maxCalls) void this.#runWaiting();
      else if (count === 1) {
        this.#cancelTimer = this.timers.after(GATHER_MS, () => void this.#runWaiting());
      }
    });
  }

  async #runWaiting(): Promise<void> {
    const calls = this.#running = this.#waiting;
    this.#waiting = [];
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    try {
      const outputs = await this.run(calls.map(({ input }) => input));
      outputs.forEach((output, i) => calls[i]?.resolve(output));
    } catch (error) {
      for (const { reject } of calls) reject(error);
    }
    if (this.#running !== calls) return;
    this.#running = undefined;
    if (this.#waiting.length > 0) void this.#runWaiting();
  }
}
