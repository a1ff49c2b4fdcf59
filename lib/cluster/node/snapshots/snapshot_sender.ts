import type { Cancel, Millis, NodeId, NodeLimits, Term, Timers } from "../../../base/mod.ts";
import type { LogPosition } from "../../raft/mod.ts";
import type { SnapshotStore, StoredSnapshot } from "../../storage/mod.ts";
import type { Transport } from "../../transport/mod.ts";

/** Unacknowledged chunks are sent again after this time without an ack. */
const RESEND_AFTER_MS: Millis = 1_000;
/** The transfer ends after this many resends without progress. */
const MAX_RESENDS = 10;

type Transfer = {
  readonly to: NodeId;
  readonly term: Term;
  readonly snapshot: StoredSnapshot;
  /** The follower has all chunks before this one. */
  ackedTo: number;
  /** All chunks before this one are sent. */
  sentTo: number;
  resends: number;
  isReading: boolean;
  cancelTimer: Cancel;
};

export type SnapshotSenderOptions = {
  readonly store: SnapshotStore;
  readonly transport: Pick<Transport, "send">;
  readonly timers: Timers;
  readonly limits: NodeLimits;
  /** The transfer has ended, successfully or not. The leader then probes the follower's log. */
  readonly onEnded: (to: NodeId) => void;
  readonly onFailure: (error: unknown) => void;
};

/**
 * Sends the newest snapshot to followers that need it, a window of chunks at a time. An interrupted
 * transfer continues at the chunk that the follower asks for.
 */
export class SnapshotSender {
  readonly #transfers = new Map<NodeId, Transfer>();
  /** Incremented by `stop`, to ignore transfers that were about to start. */
  #run = 0;

  constructor(private readonly options: SnapshotSenderOptions) {}

  get isSending(): boolean {
    return this.#transfers.size > 0;
  }

  /** Does nothing if a transfer of this term is already running. */
  start(to: NodeId, term: Term): void {
    if (this.#transfers.get(to)?.term === term) return;
    const { store, onEnded, onFailure } = this.options;
    const run = this.#run;
    store.latest().then((snapshot) => {
      if (run !== this.#run) return;
      if (snapshot === undefined) return onEnded(to);
      this.#cancel(to);
      const transfer: Transfer = {
        to,
        term,
        snapshot,
        ackedTo: 0,
        sentTo: 0,
        resends: 0,
        isReading: false,
        cancelTimer: () => {},
      };
      this.#transfers.set(to, transfer);
      this.#sendWindow(transfer);
    }).catch((error) => onFailure(error));
  }

  /** `next` is the chunk that the follower needs next. */
  onAck(from: NodeId, position: LogPosition, next: number): void {
    const transfer = this.#transfers.get(from);
    if (transfer === undefined || transfer.snapshot.position.index !== position.index) return;
    if (next >= transfer.snapshot.chunks) return this.#end(transfer);
    if (next > transfer.ackedTo) transfer.resends = 0;
    // A restarted follower asks for an earlier chunk.
    if (next < transfer.ackedTo) transfer.sentTo = next;
    transfer.ackedTo = next;
    transfer.sentTo = Math.max(transfer.sentTo, next);
    this.#sendWindow(transfer);
  }

  /** Cancels all transfers. Call when this node stops being the leader. */
  stop(): void {
    this.#run++;
    for (const to of [...this.#transfers.keys()]) this.#cancel(to);
  }

  #cancel(to: NodeId): void {
    this.#transfers.get(to)?.cancelTimer();
    this.#transfers.delete(to);
  }

  #end(transfer: Transfer): void {
    this.#cancel(transfer.to);
    this.options.onEnded(transfer.to);
  }

  #isCurrent(transfer: Transfer): boolean {
    return this.#transfers.get(transfer.to) === transfer;
  }

  #sendWindow(transfer: Transfer): void {
    this.#scheduleResend(transfer);
    if (transfer.isReading) return;
    const { store, limits, onFailure } = this.options;
    const end = Math.min(transfer.snapshot.chunks, transfer.ackedTo + limits.snapshotWindow);
    if (transfer.sentTo >= end) return;
    transfer.isReading = true;
    const from = transfer.sentTo;
    store.read(transfer.snapshot, from, end - from).then((chunks) => {
      transfer.isReading = false;
      if (!this.#isCurrent(transfer)) return;
      // A newer snapshot has replaced it; the leader starts a new transfer.
      if (chunks === undefined) return this.#end(transfer);
      // An ack may have moved `sentTo` back during the read.
      if (transfer.sentTo === from) this.#send(transfer, from, chunks);
      this.#sendWindow(transfer);
    }).catch((error) => onFailure(error));
  }

  #send(transfer: Transfer, from: number, chunks: readonly Uint8Array[]): void {
    const { position, membership, chunks: count, checksum } = transfer.snapshot;
    chunks.forEach((data, i) =>
      this.options.transport.send(transfer.to, {
        type: "snapshot_chunk",
        term: transfer.term,
        snapshot: { position, membership },
        sequence: from + i,
        count,
        checksum,
        data,
      })
    );
    transfer.sentTo = from + chunks.length;
  }

  #scheduleResend(transfer: Transfer): void {
    transfer.cancelTimer();
    transfer.cancelTimer = this.options.timers.after(RESEND_AFTER_MS, () => {
      if (!this.#isCurrent(transfer)) return;
      if (++transfer.resends > MAX_RESENDS) return this.#end(transfer);
      transfer.sentTo = transfer.ackedTo;
      this.#sendWindow(transfer);
    });
  }
}
