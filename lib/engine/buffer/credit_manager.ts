import type { Millis } from "../../base/mod.ts";
import type { CapacityTracker } from "./capacity_tracker.ts";

/** Sources with a higher priority get a larger share of a scarce capacity. */
export type CreditPriority = "normal" | "high" | "critical";

/** A capacity that the records of a source need: a stage's queue or the whole buffer. */
export type RequiredCapacity = {
  readonly capacity: CapacityTracker;
  /** The part of it that the source can use; Infinity for all. */
  readonly available: number;
  /** What the source can use whatever the sources of other pipelines were granted. */
  readonly least?: number;
};

type Account = {
  /** Records that the source may still send. */
  credits: number;
  expiresAt: Millis;
  capacities: readonly CapacityTracker[];
};

/** Lifetime of a grant. */
export const CREDIT_TTL_MS = 10_000;
const SWEEP_INTERVAL_MS = 1_000;

/**
 * Credits limit how many records a source may send. Sources that need the same capacity get equal
 * shares of it, and smaller ones above the backpressure threshold. Credits do not reserve capacity:
 * sources that send without credits can still use it up.
 */
export class CreditManager {
  readonly #accounts = new Map<string, Account>();
  #sweptAt: Millis = -Infinity;

  get accountCount(): number {
    return this.#accounts.size;
  }

  creditsOf(sourceId: string, now: Millis): number {
    const account = this.#accounts.get(sourceId);
    return account === undefined || account.expiresAt <= now ? 0 : account.credits;
  }

  /** Credits of all sources. Costs O(sources). */
  outstanding(now: Millis): number {
    let sum = 0;
    for (const { credits, expiresAt } of this.#accounts.values()) {
      if (expiresAt > now) sum += credits;
    }
    return sum;
  }

  /** Grants at most `requested` credits. They replace the source's earlier credits. */
  grant(
    sourceId: string,
    required: readonly RequiredCapacity[],
    requested: number,
    priority: CreditPriority,
    now: Millis,
  ): number {
    this.#removeExpired(now);
    const capacities = required.map(({ capacity }) => capacity);
    const account = this.#accounts.get(sourceId) ?? { credits: 0, expiresAt: 0, capacities };
    this.#accounts.set(sourceId, account);
    account.capacities = capacities;
    account.expiresAt = now + CREDIT_TTL_MS;
    account.credits = 0;
    const shares = required.map((one) => this.#shareOf(one, priority));
    account.credits = Math.max(0, Math.min(requested, ...shares));
    return account.credits;
  }

  spend(sourceId: string, records: number): void {
    const account = this.#accounts.get(sourceId);
    if (account !== undefined) account.credits = Math.max(0, account.credits - records);
  }

  #shareOf({ capacity, available, least = 0 }: RequiredCapacity, priority: CreditPriority): number {
    let granted = 0;
    let sourceCount = 0;
    for (const { credits, capacities } of this.#accounts.values()) {
      if (!capacities.includes(capacity)) continue;
      sourceCount++;
      granted += credits;
    }
    const ungranted = Math.max(0, Math.min(capacity.free, available) - granted);
    const factor = priority === "critical" ? 1 : capacity.creditFactor;
    const share = capacity.free * factor / divisorOf(sourceCount, priority);
    // At least 1: otherwise a source would stop before the limit, where no signal says why.
    return Math.max(least, Math.min(ungranted, Math.max(1, Math.floor(share))));
  }

  #removeExpired(now: Millis): void {
    if (now - this.#sweptAt < SWEEP_INTERVAL_MS) return;
    this.#sweptAt = now;
    for (const [sourceId, { expiresAt }] of this.#accounts) {
      if (expiresAt <= now) this.#accounts.delete(sourceId);
    }
  }
}

function divisorOf(sourceCount: number, priority: CreditPriority): number {
  switch (priority) {
    case "normal":
      return sourceCount;
    case "high":
      return Math.max(1, sourceCount / 2);
    case "critical":
      return 1;
  }
}
