import type { Revision } from "../../base/mod.ts";
import { CapacityTracker } from "./capacity_tracker.ts";
import { Ledger, type LedgerTotals } from "./ledger.ts";
import { RateMeter } from "./rate_meter.ts";

/** What became of replayed dead letters. */
export type ReplayCounts = {
  /** Not finished. */
  readonly waiting: number;
  /** Dead letters again, since the start of the node. */
  readonly failed: number;
};

/**
 * Owns all that a node keeps of one pipeline, apart from its runner. State of a pipeline belongs here, never in a
 * map by its id: a backlog ends with the deletion of its pipeline, and a reused id gets a new one.
 */
export class PipelineBacklog {
  readonly ledger: Ledger;
  /** For records of audiences with `isUncounted`. It is neither stored nor shown. */
  readonly uncounted: Ledger;
  /** Records that leave the backlog. */
  readonly throughput = new RateMeter();
  replays: ReplayCounts = { waiting: 0, failed: 0 };
  /** The stage that holds up the others; "" if unknown. */
  bottleneck = "";
  /** How often this node has lost a partition with uncommitted records of the pipeline. */
  rewindCount = 0;
  /** Records that a sink may have written before their partition moved, since the start of the node. */
  repeatedCount = 0;
  /** The part of `repeatedCount` that the replicated state lacks. */
  unreportedRepeats = 0;
  /** The totals that this node has last committed. The state of a follower can be behind them. */
  committedCounts: Omit<LedgerTotals, "accepted"> | undefined;
  #capacity: CapacityTracker;

  /** `predecessor`: see `succeed`. */
  constructor(
    readonly pipelineId: string,
    limit: number,
    private readonly threshold: number,
    predecessor?: PipelineBacklog,
  ) {
    this.ledger = predecessor?.ledger ?? new Ledger(pipelineId);
    this.uncounted = predecessor?.uncounted ?? new Ledger(pipelineId);
    this.#capacity = predecessor?.capacity ?? new CapacityTracker(limit, threshold);
  }

  /** The backlog of a new pipeline with the same id. It inherits only the records that are still stored. */
  succeed(createdRevision: Revision): PipelineBacklog {
    const next = new PipelineBacklog(this.pipelineId, this.capacity.limit, this.threshold, this);
    next.ledger.startOver(createdRevision);
    next.addReplays(this.replays.waiting);
    next.rewindCount = this.rewindCount;
    return next;
  }

  /** Unfinished records, including those that the ledger does not count. */
  get waiting(): number {
    return this.ledger.waiting + this.uncounted.waiting;
  }

  get capacity(): CapacityTracker {
    return this.#capacity;
  }

  /** Adds replayed dead letters, or removes finished ones. */
  addReplays(waiting: number, failed = 0): void {
    const { replays } = this;
    this.replays = { waiting: replays.waiting + waiting, failed: replays.failed + failed };
  }

  /** Records above a lower limit stay. */
  setLimit(limit: number): void {
    if (limit === this.#capacity.limit) return;
    const { used, exemptCount } = this.#capacity;
    this.#capacity = new CapacityTracker(limit, this.threshold);
    this.#capacity.exempt(exemptCount);
    this.#capacity.add(used);
  }
}
