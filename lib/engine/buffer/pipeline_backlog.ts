import { CapacityTracker } from "./capacity_tracker.ts";
import { Ledger } from "./ledger.ts";
import { RateMeter } from "./rate_meter.ts";

/** What became of replayed dead letters. */
export type ReplayCounts = {
  /** Not finished. */
  readonly waiting: number;
  /** Dead letters again, since the start of the node. */
  readonly failed: number;
};

/** The records that wait for one pipeline on this node. */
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
  #capacity: CapacityTracker;

  constructor(
    readonly pipelineId: string,
    limit: number,
    private readonly threshold: number,
  ) {
    this.ledger = new Ledger(pipelineId);
    this.uncounted = new Ledger(pipelineId);
    this.#capacity = new CapacityTracker(limit, threshold);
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
    const { used } = this.#capacity;
    this.#capacity = new CapacityTracker(limit, this.threshold);
    this.#capacity.add(used);
  }
}
