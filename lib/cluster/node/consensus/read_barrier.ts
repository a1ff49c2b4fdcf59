import {
  type Cancel,
  ConveyorError,
  type LogIndex,
  type Millis,
  type Timers,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { type Waiter, waitFor } from "../../../base/wait.ts";
import type { Applier } from "./applier.ts";
import type { Leadership } from "./leadership.ts";
import type { RaftDriver } from "./raft_driver.ts";

/** A read index request to the leader, shared by several reads. */
type Round = { readonly id: number; readonly reads: Waiter<void>[]; readonly cancelRetry: Cancel };

export type ReadBarrierOptions = {
  readonly driver: Pick<RaftDriver, "step">;
  readonly applier: Pick<Applier, "whenApplied">;
  readonly leadership: Pick<Leadership, "waitForLeader">;
  readonly timers: Timers;
  /** Time after which an unanswered request is sent again. */
  readonly retryAfterMs: Millis;
};

/**
 * Makes reads linearizable: `wait` resolves once this node has applied every write that was
 * acknowledged anywhere before the call.
 */
export class ReadBarrier {
  #waiting: Waiter<void>[] = [];
  #round: Round | undefined;
  #lastId = 0;

  constructor(private readonly options: ReadBarrierOptions) {}

  /**
   * Rejects with `unavailable` when there is no leader, and with `cancelled` when `signal` is
   * aborted.
   */
  wait(signal?: AbortSignal): Promise<void> {
    const { timers } = this.options;
    const options = { timers, timeoutMs: WAIT_LIMITS.requestMs, onTimeout: timedOut, signal };
    return waitFor<void>(options, (waiter) => {
      // A read may not join the current round: its read index may be older than the call.
      this.#waiting.push(waiter);
      if (this.#round === undefined) this.#startRound();
    });
  }

  #startRound(): void {
    if (this.#waiting.length === 0) return;
    const { driver, timers, retryAfterMs } = this.options;
    const id = ++this.#lastId;
    const cancelRetry = timers.after(retryAfterMs, () => this.onFailed([id]));
    this.#round = { id, reads: this.#waiting, cancelRetry };
    this.#waiting = [];
    driver.step({ type: "read", id });
  }

  onReady(ids: readonly number[], index: LogIndex): void {
    const round = this.#takeRound(ids);
    if (round === undefined) return;
    this.options.applier.whenApplied(index, () => {
      for (const read of round.reads) read.resolve();
    });
    this.#startRound();
  }

  onFailed(ids: readonly number[]): void {
    const round = this.#takeRound(ids);
    if (round === undefined) return;
    // Waiting reads have to join the retry, since no round is left that would start theirs.
    const reads = [...round.reads, ...this.#waiting];
    this.#waiting = [];
    this.#retry(reads);
  }

  /** Ends the current round if it is one of `ids`; answers to earlier rounds are ignored. */
  #takeRound(ids: readonly number[]): Round | undefined {
    const round = this.#round;
    if (round === undefined || !ids.includes(round.id)) return undefined;
    round.cancelRetry();
    this.#round = undefined;
    return round;
  }

  #retry(reads: readonly Waiter<void>[]): void {
    this.options.leadership.waitForLeader(WAIT_LIMITS.leaderMs).then(
      () => {
        for (const read of reads) if (!read.isSettled) this.#waiting.push(read);
        if (this.#round === undefined) this.#startRound();
      },
      (error) => {
        for (const read of reads) read.reject(error);
      },
    );
  }
}

function timedOut(): ConveyorError {
  const message = "no majority of the cluster responded in time; try again";
  return new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
}
