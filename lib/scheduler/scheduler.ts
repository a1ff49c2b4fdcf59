import type { Cancel, Millis } from "../base/mod.ts";
import type { ReadonlyJobTable } from "../cluster/state/mod.ts";
import type { SchedulerOptions } from "./options.ts";
import { RunOpener } from "./run_opener.ts";
import { Runner } from "./runner.ts";

/** A change of the leader or of the clock is no event, so the scheduler also checks at this interval. */
const CHECK_MS: Millis = 500;

/** Lets the leader's part and this node's part act when the jobs change, or a time has come. */
export class Scheduler {
  readonly #opener: RunOpener;
  readonly #runner: Runner;
  readonly #stopWatching: () => void;
  #cancelTimer: Cancel = () => {};
  #seen: { readonly jobs: ReadonlyJobTable; readonly changeCount: number } | undefined;
  #isWoken = false;
  #isStopped = false;

  constructor(private readonly options: SchedulerOptions) {
    this.#opener = new RunOpener(options);
    this.#runner = new Runner(options, () => this.#wake());
    this.#stopWatching = options.plane.watchState(() => {
      const { jobs } = options.plane.localState;
      if (jobs !== this.#seen?.jobs || jobs.changeCount !== this.#seen.changeCount) this.#wake();
    });
    this.#wake();
  }

  /** The attempts that run on this node. */
  get runningCount(): number {
    return this.#runner.runningCount;
  }

  /** Ends the attempts of this node, so that another one can take their runs at once. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stopWatching();
    this.#cancelTimer();
    await this.#runner.stop();
  }

  #wake(): void {
    if (this.#isWoken || this.#isStopped) return;
    this.#isWoken = true;
    this.#cancelTimer();
    this.#cancelTimer = this.options.timers.after(0, () => this.#check());
  }

  #check(): void {
    const { plane: { localState: { jobs } }, timers } = this.options;
    this.#isWoken = false;
    this.#seen = { jobs, changeCount: jobs.changeCount };
    const waitMs = Math.min(CHECK_MS, this.#opener.check(), this.#runner.check());
    if (jobs.size > 0 && !this.#isWoken) {
      this.#cancelTimer = timers.after(Math.max(1, waitMs), () => this.#check());
    }
  }
}
