import {
  ConveyorError,
  type Millis,
  type NodeId,
  type Timers,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { waitFor } from "../../../base/wait.ts";
import type { RaftStatus } from "../../raft/mod.ts";

type Listener = (status: RaftStatus, previous: RaftStatus) => void;

/** Tracks this node's Raft status: its role, its term and the leader it knows. */
export class Leadership {
  readonly #listeners: Listener[] = [];
  readonly #waiters = new Set<() => void>();
  #status: RaftStatus;
  #lastLeader: NodeId | undefined;
  #changeCount = 0;

  constructor(status: RaftStatus, private readonly timers: Timers) {
    this.#status = status;
  }

  get status(): RaftStatus {
    return this.#status;
  }

  /** How often a different leader has become known. */
  get changeCount(): number {
    return this.#changeCount;
  }

  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  update(status: RaftStatus): void {
    const previous = this.#status;
    this.#status = status;
    if (status.leader !== undefined && status.leader !== this.#lastLeader) {
      this.#lastLeader = status.leader;
      this.#changeCount++;
    }
    for (const listener of this.#listeners) listener(status, previous);
    for (const check of [...this.#waiters]) check();
  }

  /**
   * Resolves with the leader once one is known. Rejects with `unavailable` after `timeoutMs`, and
   * with `cancelled` when `signal` is aborted.
   */
  waitForLeader(timeoutMs: Millis, signal?: AbortSignal): Promise<NodeId> {
    let check = () => {};
    const onTimeout = () => noLeader(timeoutMs);
    return waitFor<NodeId>({ timers: this.timers, timeoutMs, onTimeout, signal }, (waiter) => {
      check = () => {
        const { leader } = this.#status;
        if (leader !== undefined) waiter.resolve(leader);
      };
      this.#waiters.add(check);
      check();
    }, () => this.#waiters.delete(check));
  }
}

function noLeader(waitedMs: Millis): ConveyorError {
  const message = `the cluster has had no leader for ${Math.round(waitedMs)} ms; ` +
    "nothing was changed, try again";
  return new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
}
