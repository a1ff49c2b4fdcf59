import type { Cancel, Millis, Timers } from "../../../base/mod.ts";
import type { Command, TimedRevoke } from "../../state/mod.ts";
import type { Applier } from "../consensus/applier.ts";
import type { ProposalResult } from "../consensus/proposal_queue.ts";
import type { LeaseTime } from "../leases/lease_clock.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

const CHECK_INTERVAL_MS: Millis = 250;
const RETRY_MS: Millis = 1_000;
/** Limits the commands in the log when many deadlines pass together. */
const MAX_EVICTIONS_PER_CHECK = 250;

const EVICTED = "removed a member from its group: it did not release its partitions in time";

export type RevokeDeadlinesOptions = {
  readonly applier: Pick<Applier, "state">;
  readonly timers: Timers;
  readonly time: LeaseTime;
  readonly logger: Pick<BasicLogger, "warn">;
  readonly propose: (command: Command) => Promise<ProposalResult>;
};

/**
 * Evicts members that miss their revoke timeout, while this node is the leader. The timeout counts in
 * lease time, so a member is not evicted because the cluster could not receive its acknowledgement.
 */
export class RevokeDeadlines {
  /** By `toKey`. Undefined while this node is not the leader. */
  #deadlines: ReadonlyMap<string, Millis> | undefined;
  #cancelCheck: Cancel | undefined;

  constructor(private readonly options: RevokeDeadlinesOptions) {}

  /** Call when this node becomes the leader. Every revoke gets its full timeout. */
  start(): void {
    this.#deadlines ??= new Map();
    this.#scheduleCheck();
  }

  stop(): void {
    this.#deadlines = undefined;
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
  }

  /** Call after every applied entry. O(1). */
  onApplied(): void {
    this.#scheduleCheck();
  }

  #scheduleCheck(): void {
    const { applier, timers } = this.options;
    if (this.#deadlines === undefined || applier.state.groups.timedRevokes.size === 0) return;
    this.#cancelCheck ??= timers.after(CHECK_INTERVAL_MS, () => this.#check());
  }

  #check(): void {
    const { applier, time } = this.options;
    const deadlines = new Map<string, Millis>();
    const overdue: TimedRevoke[] = [];
    for (const revoke of [...applier.state.groups.timedRevokes.values()].flat()) {
      const key = toKey(revoke);
      const deadline = this.#deadlines?.get(key) ?? time.maxElapsed() + revoke.timeoutMs;
      const isDue = deadline <= time.elapsed() && overdue.length < MAX_EVICTIONS_PER_CHECK;
      if (isDue) overdue.push(revoke);
      deadlines.set(key, isDue ? time.maxElapsed() + RETRY_MS : deadline);
    }
    this.#deadlines = deadlines;
    this.#cancelCheck = undefined;
    this.#scheduleCheck();
    for (const revoke of overdue) this.#evict(revoke);
  }

  /** A later check proposes a failed eviction again. */
  async #evict({ eviction, timeoutMs }: TimedRevoke): Promise<void> {
    const { propose, logger } = this.options;
    const { outcome } = await propose(eviction).catch(() => undefined) ?? {};
    if (outcome?.ok !== true || !("changed" in outcome.result && outcome.result.changed)) return;
    const { serviceId: service, groupId: group } = eviction;
    logger.warn(EVICTED, { service, group, revoke_timeout: `${timeoutMs / 1_000}s` });
  }
}

/** A member that joins again with another timeout gets a new deadline. */
function toKey({ eviction, timeoutMs }: TimedRevoke): string {
  return JSON.stringify([eviction, timeoutMs]);
}
