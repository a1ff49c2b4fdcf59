import type { LogIndex, NodeId, Term } from "../../base/mod.ts";
import type { Entry, LogPosition, SnapshotMeta } from "./types.ts";

/**
 * Number of a heartbeat round. A reply proves that the follower was in contact after the round
 * began.
 */
export type Round = number;

/** Asks for a vote without starting an election or changing any term (thesis 9.6). */
export type PreVote = { type: "pre_vote"; term: Term; last: LogPosition };
export type PreVoteReply = { type: "pre_vote_reply"; term: Term; granted: boolean };

/** `transfer` is set if the leader requested the election; voters then ignore its lease. */
export type Vote = { type: "vote"; term: Term; last: LogPosition; transfer: boolean };
export type VoteReply = { type: "vote_reply"; term: Term; granted: boolean };

export type Append = {
  type: "append";
  term: Term;
  prev: LogPosition;
  entries: readonly Entry[];
  commit: LogIndex;
  round: Round;
};

/** The follower's log is on disk and equals the leader's up to `match`. */
export type AppendAccepted = { type: "append_accepted"; term: Term; match: LogIndex; round: Round };

/**
 * `prev` is the rejected index. `hint` is a position in the follower's log at or before which the
 * logs may match; it lets the leader skip whole terms.
 */
export type AppendRejected = {
  type: "append_rejected";
  term: Term;
  prev: LogIndex;
  hint: LogPosition;
  round: Round;
};

export type Heartbeat = { type: "heartbeat"; term: Term; commit: LogIndex; round: Round };
export type HeartbeatReply = { type: "heartbeat_reply"; term: Term; round: Round };

/**
 * A follower requests the read index of a linearizable read. Ids are never reused, not even after a
 * restart.
 */
export type ReadRequest = { type: "read_request"; term: Term; id: number };
/** `index` is undefined if the recipient of the request does not lead. */
export type ReadReply = {
  type: "read_reply";
  term: Term;
  id: number;
  index: LogIndex | undefined;
};

/** Tells the target of a leadership transfer to start an election at once (thesis 3.10). */
export type TimeoutNow = { type: "timeout_now"; term: Term };

/** Chunk `sequence` of `count`. All chunks except the last have the same size. */
export type SnapshotChunk = {
  type: "snapshot_chunk";
  term: Term;
  snapshot: SnapshotMeta;
  sequence: number;
  count: number;
  /** CRC-32 of all chunks in order. */
  checksum: number;
  data: Uint8Array;
};

/**
 * `next` is the next chunk that the follower expects; it equals the count when all have arrived.
 */
export type SnapshotAck = { type: "snapshot_ack"; term: Term; position: LogPosition; next: number };

export type Message =
  | PreVote
  | PreVoteReply
  | Vote
  | VoteReply
  | Append
  | AppendAccepted
  | AppendRejected
  | Heartbeat
  | HeartbeatReply
  | ReadRequest
  | ReadReply
  | TimeoutNow
  | SnapshotChunk
  | SnapshotAck;

export type MessageOf<T extends Message["type"]> = Extract<Message, { type: T }>;

export type Envelope = { readonly from: NodeId; readonly to: NodeId; readonly message: Message };
