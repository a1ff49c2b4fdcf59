import {
  type Cancel,
  ConveyorError,
  type Millis,
  type Timers,
  WAIT_LIMITS,
  WATCH_LIMITS,
} from "../../../base/mod.ts";

export type QuorumMonitorOptions = {
  readonly timers: Timers;
  readonly electionTimeout: Millis;
  /** Resolves once this node has applied all that was committed before the call. */
  readonly confirm: () => Promise<void>;
};

/** Two until the loss of a leader is noticed, and two for a split vote. */
const FAILOVER_TIMEOUTS = 4;

/**
 * Makes linearizable reads while watches are open. Without them, a watch cannot tell a cluster in
 * which nothing changes from one that its node does not reach.
 */
export class QuorumMonitor {
  readonly #subscribers = new Set<(error: ConveyorError) => void>();
  readonly #waiting = new Set<() => void>();
  /** Counted in intervals, not by the clock, so that a pause of the process ends no watch. */
  #unconfirmedMs: Millis = 0;
  #isConfirming = false;
  #cancelTimer: Cancel = () => {};

  constructor(private readonly options: QuorumMonitorOptions) {}

  /** Calls `onLost` once, when no read has succeeded for longer than a failover takes. */
  subscribe(onLost: (error: ConveyorError) => void): Cancel {
    if (this.#subscribers.size === 0) {
      this.#unconfirmedMs = 0;
      this.#schedule();
    }
    this.#subscribers.add(onLost);
    return () => {
      this.#subscribers.delete(onLost);
      if (this.#subscribers.size === 0) this.#cancelTimer();
    };
  }

  /** For subscribers. Calls `run` after a successful read that starts later than this call. */
  whenConfirmed(run: () => void): Cancel {
    this.#waiting.add(run);
    return () => void this.#waiting.delete(run);
  }

  stop(): void {
    this.#cancelTimer();
  }

  #schedule(): void {
    this.#cancelTimer = this.options.timers.after(WATCH_LIMITS.confirmIntervalMs, () => {
      this.#unconfirmedMs += WATCH_LIMITS.confirmIntervalMs;
      const limitMs = WAIT_LIMITS.leaderMs + FAILOVER_TIMEOUTS * this.options.electionTimeout;
      if (this.#unconfirmedMs > limitMs) return this.#reportLoss();
      this.#schedule();
      if (!this.#isConfirming) void this.#confirm();
    });
  }

  async #confirm(): Promise<void> {
    const waiting = [...this.#waiting];
    this.#isConfirming = true;
    const isConfirmed = await this.options.confirm().then(() => true, () => false);
    this.#isConfirming = false;
    if (!isConfirmed) return;
    this.#unconfirmedMs = 0;
    for (const run of waiting) if (this.#waiting.delete(run)) run();
  }

  #reportLoss(): void {
    const message =
      `this node has not reached a majority of the cluster for ${this.#unconfirmedMs} ms, ` +
      "so the watch can miss changes; watch on another node";
    const error = new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
    const subscribers = [...this.#subscribers];
    this.#subscribers.clear();
    for (const onLost of subscribers) onLost(error);
  }
}
