import type { NodeId, Term } from "../../base/mod.ts";
import type { Message } from "./message.ts";
import type { Entry, EntryKind, HardState, LogPosition, SnapshotMeta } from "./types.ts";

/** An event that the core reacts to. */
export type Input =
  /** Time has passed. Due no later than `RaftCore.deadline`. */
  | { type: "tick" }
  | { type: "receive"; from: NodeId; message: Message }
  /** New entries, in order. Results in `proposed` or `proposal_rejected`. */
  | { type: "propose"; entries: readonly { kind: EntryKind; data: Uint8Array }[] }
  /** A linearizable read. Results in `read_ready` or `read_failed`. Ids must be unique. */
  | { type: "read"; id: number }
  /** All `persist` effects up to the one with this last position and hard state are on disk. */
  | { type: "persisted"; last: LogPosition; hardState: HardState }
  /** The entries that a `load` effect requested; empty if they are compacted. */
  | { type: "loaded"; peer: NodeId; term: Term; entries: readonly Entry[] }
  /** Entries up to `base` are deleted from the log; a snapshot covers them. */
  | { type: "compacted"; base: LogPosition }
  /** A snapshot from the leader has replaced this node's state and log. */
  | { type: "restored"; snapshot: SnapshotMeta }
  /**
   * A snapshot transfer ended without confirmation. The leader probes the follower's log before it
   * sends another snapshot.
   */
  | { type: "snapshot_failed"; peer: NodeId }
  /** Transfer leadership to `target`, by default to the most up-to-date voter. */
  | { type: "transfer_leadership"; target?: NodeId };
