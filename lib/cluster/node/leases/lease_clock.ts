import type { Cancel, Millis, Timing } from "../../../base/mod.ts";

/** At most this many intervals are counted between two confirmed rounds. */
const MAX_COUNTED_INTERVALS = 2;

export type LeaseClockOptions = Timing & {
  /** Resolves once a majority has confirmed that this node is the leader. */
  readonly confirmLeadership: () => Promise<void>;
  /** Time between two rounds of confirmation. */
  readonly intervalMs: Millis;
};

export type LeaseTime = Pick<LeaseClock, "elapsed" | "maxElapsed">;

/**
 * The time in which leases are measured. It only passes while heartbeats can reach the leader: the
 * process runs and is in contact with a majority, since services may send heartbeats to any node.
 * So neither a pause of the leader nor a network partition expires a lease.
 *
 * Contact is confirmed in rounds. A confirmed round proves contact at its start, and the time between
 * two such starts counts, up to two intervals: if it is much longer, contact was lost in between.
 */
export class LeaseClock {
  #elapsed: Millis = 0;
  /** Monotonic time up to which lease time has been counted. */
  #countedTo: Millis = 0;
  /** Monotonic time at which the last round started. */
  #roundStartedAt: Millis = 0;
  /** Incremented by `start` and `stop`, to ignore rounds that end later. */
  #run = 0;
  #cancelRound: Cancel = () => {};

  constructor(private readonly options: LeaseClockOptions) {}

  /** Starts at 0. */
  start(): void {
    this.#run++;
    this.#elapsed = 0;
    this.#countedTo = this.options.clock.monotonic();
    this.#scheduleRound(this.options.intervalMs);
  }

  stop(): void {
    this.#run++;
    this.#cancelRound();
  }

  /** Time that has certainly passed. A deadline is over once this reaches it. */
  elapsed(): Millis {
    return this.#elapsed;
  }

  /** Upper bound of the elapsed time. New deadlines are calculated from it. */
  maxElapsed(): Millis {
    const now = this.options.clock.monotonic();
    // A round in progress can count up to its start, and the next one from there.
    const roundStart = Math.max(this.#countedTo, this.#roundStartedAt);
    return this.#elapsed + this.#countable(this.#countedTo, roundStart) +
      this.#countable(roundStart, now);
  }

  #countable(from: Millis, until: Millis): Millis {
    const maxCounted = MAX_COUNTED_INTERVALS * this.options.intervalMs;
    return Math.max(0, Math.min(until - from, maxCounted));
  }

  #scheduleRound(delay: Millis): void {
    const { timers } = this.options;
    this.#cancelRound = timers.after(Math.max(0, delay), () => void this.runRound());
  }

  async runRound(): Promise<void> {
    const { clock, confirmLeadership, intervalMs } = this.options;
    const run = this.#run;
    const startedAt = this.#roundStartedAt = clock.monotonic();
    const isConfirmed = await confirmLeadership().then(() => true, () => false);
    if (run !== this.#run) return;
    const now = clock.monotonic();
    if (isConfirmed) this.#count(startedAt, now);
    this.#scheduleRound(isConfirmed ? startedAt + intervalMs - now : intervalMs);
  }

  #count(startedAt: Millis, confirmedAt: Millis): void {
    this.#elapsed += this.#countable(this.#countedTo, startedAt);
    // After a slow round it is unknown for how much of it there was contact: none of it counts.
    const isSlow = confirmedAt - startedAt > MAX_COUNTED_INTERVALS * this.options.intervalMs;
    this.#countedTo = isSlow ? confirmedAt : startedAt;
  }
}
