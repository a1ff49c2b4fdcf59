import type { ClusterId, Incarnation, LogIndex, Millis, NodeId, Term } from "../../base/mod.ts";

/** `noop` is the first entry of a leader's term; `membership` changes the members of the cluster. */
export type EntryKind = "noop" | "command" | "membership";

/** One immutable entry of the replicated log. */
export type Entry = {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  readonly data: Uint8Array;
};

/** Persistent state that Raft needs besides the log: the current term and the vote in it. */
export type HardState = { readonly term: Term; readonly votedFor: NodeId | undefined };

/** An index and the term of the entry there. Logs that share a position are equal up to it. */
export type LogPosition = { readonly index: LogIndex; readonly term: Term };

/** The position before the first entry. */
export const ORIGIN: LogPosition = { index: 0, term: 0 };

export type Member = {
  readonly id: NodeId;
  /** Its Raft address, `host:port`. */
  readonly address: string;
  /** `AWAITED` until the node has started for the first time. */
  readonly incarnation: Incarnation;
  /** False for a learner, which receives the log but does not vote. */
  readonly voter: boolean;
  /** Set for a learner that is never promoted, and whose disk may vanish. */
  readonly worker?: true;
};

/** The members of the cluster from the entry at `index` on. */
export type Membership = {
  readonly clusterId: ClusterId;
  readonly index: LogIndex;
  readonly members: readonly Member[];
};

/** The last log position that a snapshot covers, and the membership there. */
export type SnapshotMeta = {
  readonly position: LogPosition;
  readonly membership: Membership;
};

export type RaftConfig = {
  readonly id: NodeId;
  /** Minimum election timeout t; each timeout is drawn from [t, 2t). */
  readonly electionTimeout: Millis;
  readonly heartbeatInterval: Millis;
  /** Maximum number of entries in one append message. */
  readonly messageEntries: number;
  /** Maximum number of bytes of entries in one append message. */
  readonly messageBytes: number;
  /** Maximum number of append messages in flight to one follower. */
  readonly inflightMessages: number;
  /** Bytes of applied entries kept in memory. */
  readonly cacheBytes: number;
};

/** State that a node reads from its disk on start. */
export type RecoveredState = {
  readonly hardState: HardState;
  /** The log is compacted up to this position; a snapshot covers it. */
  readonly base: LogPosition;
  /** The first position of each term after `base`, ascending. */
  readonly termRuns: readonly LogPosition[];
  readonly lastIndex: LogIndex;
  /** Entries up to this index are committed and already applied. */
  readonly applied: LogIndex;
  /** The entries after `applied`, up to `lastIndex`. */
  readonly entries: readonly Entry[];
  /** The snapshot's membership and those in the log, ascending. */
  readonly memberships: readonly Membership[];
};
