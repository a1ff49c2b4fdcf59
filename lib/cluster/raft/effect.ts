import type { LogIndex, NodeId, Term } from "../../base/mod.ts";
import type { Message } from "./message.ts";
import type { Entry, HardState, LogPosition } from "./types.ts";

/** An action that the driver carries out, in the order given. */
export type Effect =
  /** Write to disk, overwriting the log from the first of `entries` on. Then input `persisted`. */
  | { type: "persist"; hardState: HardState | undefined; entries: readonly Entry[] }
  /** With `afterPersist`, send only after all earlier `persist` effects are on disk. */
  | { type: "send"; to: NodeId; message: Message; afterPersist: boolean }
  /** Apply these committed entries, in order. Each entry appears in exactly one effect. */
  | { type: "apply"; entries: readonly Entry[] }
  /** Read entries `from` to `to` from disk for `peer`. Then input `loaded`. */
  | { type: "load"; peer: NodeId; term: Term; from: LogIndex; to: LogIndex }
  | { type: "proposed"; first: LogIndex; term: Term; count: number }
  /** This node does not lead or transfers leadership, or the membership change is not safe now. */
  | { type: "proposal_rejected" }
  /** The reads can be served once `index` is applied. */
  | { type: "read_ready"; ids: readonly number[]; index: LogIndex }
  | { type: "read_failed"; ids: readonly number[] }
  /** Send the newest snapshot. If the transfer fails, input `snapshot_failed`. */
  | { type: "send_snapshot"; to: NodeId; term: Term }
  | { type: "snapshot_acked"; from: NodeId; position: LogPosition; next: number }
  | {
    type: "receive_snapshot";
    from: NodeId;
    chunk: Extract<Message, { type: "snapshot_chunk" }>;
  }
  /** The log of this node ends before `acknowledged`, which it had confirmed to the leader. */
  | { type: "data_lost"; acknowledged: LogIndex }
  | { type: "status_changed"; status: RaftStatus };

export type RoleName = "follower" | "pre_candidate" | "candidate" | "leader";

export type RaftStatus = {
  readonly role: RoleName;
  readonly term: Term;
  /** Undefined while no leader of this term is known. */
  readonly leader: NodeId | undefined;
  /** True for a leader that has committed the first entry of its term: it can serve requests. */
  readonly ready: boolean;
};
