import type { DelayedEvent, Scenario } from "./scenario.ts";

/** Gives the delay of a scenario to the first event of its kind. */
export class PendingDelay {
  isUsed: boolean = false;

  constructor(private readonly delay: Scenario["delay"]) {}

  isFor(event: DelayedEvent): boolean {
    return !this.isUsed && this.delay?.event === event;
  }

  take(event: DelayedEvent): number | undefined {
    if (!this.isFor(event)) return undefined;
    this.isUsed = true;
    return this.delay?.ms;
  }

  /** Yields the delay as a step of a process. */
  *wait(event: DelayedEvent): Generator<number, void> {
    const ms = this.take(event);
    if (ms !== undefined) yield ms;
  }
}
