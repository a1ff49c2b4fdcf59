import type { DeliveryLimits, Millis } from "../../../base/mod.ts";
import type { StageHealth } from "./stage_health.ts";

/** Records that have broken the service for the first time since its last verdict. */
type Streak = {
  readonly verdictCount: number;
  readonly since: Millis;
  readonly indexes: Set<number>;
};

/**
 * Tells an outage from bad records, for one delivery: it is an outage if several different records fail in a
 * row. It also knows which records are left to try. See look_ahead.ts.
 */
export class OutageDetector {
  #streak: Streak | undefined;
  /** The records before this index have been sent, or tried while looking ahead. */
  #triedEnd = 0;
  #triedAt: Millis = -Infinity;

  constructor(
    private readonly health: Pick<StageHealth, "verdictCount">,
    private readonly limits: DeliveryLimits,
    private readonly isReplay: boolean,
  ) {}

  /** Adds a record that broke the service. Returns whether the failure belongs to an outage. */
  addFailure(index: number, isFirstAttempt: boolean, now: Millis): boolean {
    const { health: { verdictCount }, limits } = this;
    // Dead letters are expected to fail again.
    if (this.isReplay) return false;
    if (this.#streak?.verdictCount !== verdictCount) {
      this.#streak = { verdictCount, since: now, indexes: new Set() };
    }
    const { indexes, since } = this.#streak;
    if (isFirstAttempt) indexes.add(index);
    // A few bad records at the end of a batch look the same, and must not block their partition for good.
    const isOverdue = now - since >= limits.suspectedOutageMs;
    const limit = isOverdue ? limits.brokenRecordsOfLongOutage : limits.brokenRecordsInARow;
    return indexes.has(index) && indexes.size >= limit;
  }

  isTried(index: number): boolean {
    return index < this.#triedEnd;
  }

  /** Also marks the records before `index`. */
  markTried(index: number): void {
    this.#triedEnd = Math.max(this.#triedEnd, index + 1);
  }

  onTrialEnded(now: Millis): void {
    this.#triedAt = now;
  }

  /** Whether the records that have failed while looking ahead are due for another try. */
  mayTryAgain(now: Millis): boolean {
    return now - this.#triedAt >= this.limits.lookAheadAgainMs;
  }

  forgetTrials(): void {
    this.#triedEnd = 0;
  }
}
