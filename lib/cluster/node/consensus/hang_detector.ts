import type { Cancel, Millis, Timers } from "../../../base/mod.ts";

const CHECK_INTERVAL_MS: Millis = 1_000;

/**
 * Detects an operation that does not end. Counts checks instead of reading a clock, so that a pause of the
 * process counts as one.
 */
export class HangDetector {
  #operation = 0;
  #isBusy = false;
  #checks = 0;
  #cancel: Cancel | undefined;

  constructor(
    private readonly timers: Timers,
    private readonly limitMs: Millis,
    private readonly onHung: () => void,
  ) {}

  /** An operation begins. At most one timer per interval is set, however many operations there are. */
  begin(): void {
    this.#operation++;
    this.#checks = 0;
    this.#isBusy = true;
    this.#schedule();
  }

  end(): void {
    this.#isBusy = false;
  }

  stop(): void {
    this.#isBusy = false;
    this.#cancel?.();
  }

  #schedule(): void {
    const operation = this.#operation;
    this.#cancel ??= this.timers.after(CHECK_INTERVAL_MS, () => {
      this.#cancel = undefined;
      if (!this.#isBusy) return;
      if (operation === this.#operation) this.#checks++;
      if (this.#checks * CHECK_INTERVAL_MS >= this.limitMs) return this.onHung();
      this.#schedule();
    });
  }
}
