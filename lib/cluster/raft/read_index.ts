import type { LogIndex, NodeId } from "../../base/mod.ts";
import type { Round } from "./message.ts";

/** A read that waits for a heartbeat round. `from` is the node that requested it. */
export type PendingRead = { readonly from: NodeId; readonly id: number };

/** Reads that can be served once `index` is applied. */
export type ReadyReads = { readonly reads: readonly PendingRead[]; readonly index: LogIndex };

/**
 * The leader's read-index protocol (thesis 6.4). A round records the commit index and sends
 * heartbeats; once a majority has answered, reads at that index are linearizable. All reads that
 * were waiting at the start share a round; later ones wait for the next.
 */
export class ReadIndex {
  /** The newest round; all messages of the leader carry it. */
  round: Round = 0;
  #waiting: PendingRead[] = [];
  #running: { reads: PendingRead[]; index: LogIndex; round: Round } | undefined;

  add(read: PendingRead): void {
    this.#waiting.push(read);
  }

  /** Starts a round if reads are waiting and no round is running. Returns whether it did. */
  startRound(commit: LogIndex): boolean {
    if (this.#running !== undefined || this.#waiting.length === 0) return false;
    this.round++;
    this.#running = { reads: this.#waiting, index: commit, round: this.round };
    this.#waiting = [];
    return true;
  }

  /**
   * Ends the running round if a majority has answered it. `answered` is the newest round that a
   * majority has answered.
   */
  completeRound(answered: Round): ReadyReads | undefined {
    if (this.#running === undefined || answered < this.#running.round) return undefined;
    const { reads, index } = this.#running;
    this.#running = undefined;
    return { reads, index };
  }

  /** Removes and returns all reads, because leadership has ended. */
  takeAll(): PendingRead[] {
    const reads = [...(this.#running?.reads ?? []), ...this.#waiting];
    this.#running = undefined;
    this.#waiting = [];
    return reads;
  }
}
