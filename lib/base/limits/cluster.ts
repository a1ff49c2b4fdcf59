import { WATCH_LIMITS } from "./state.ts";
import { KIB, MIB } from "./units.ts";

/** How long a request waits before it fails with UNAVAILABLE. */
export const WAIT_LIMITS = {
  /** For a leader to be elected. */
  leaderMs: 3_000,
  /** For the result of a proposal or a read. */
  requestMs: 10_000,
  /** Retry delay suggested to clients. */
  retryAfterMs: 200,
} as const;

/** Partitions that wait for an absent node, as the status of the cluster lists them. */
export const LISTED_HELD_PARTITIONS = 1_000;

/** The same in the status of a pipeline, per source and node. A longer list would delay heartbeats. */
export const HELD_PARTITIONS_PER_SOURCE = 5_000;

export const RAFT_LIMITS = {
  /** Bytes of data per log entry; larger commands are split over several entries. */
  entryBytes: 512 * KIB,
  /** Bytes of entries per append message. */
  messageBytes: 1 * MIB,
  /** Entries per append message. */
  messageEntries: 1_024,
  /** Append messages in flight per follower. */
  inflightMessages: 16,
  /** Bytes of applied entries kept in memory for followers that lag slightly. */
  cacheBytes: 8 * MIB,
  /** Bytes of pending proposals. Above it a proposal fails with RESOURCE_EXHAUSTED. */
  pendingProposalBytes: 64 * MIB,
  pendingProposals: 50_000,
  /** Entries per group commit, which must fit in one atomic write. */
  groupEntries: 800,
  groupBytes: 512 * KIB,
  /** Entries kept after a snapshot for followers that lag slightly. */
  logTailEntries: 5_000,
  /** Bytes of the same entries. */
  logTailBytes: 16 * MIB,
  /** Entries removed from the log at a time, so that other writes are not delayed. */
  compactionStep: 800,
  /** Log growth in bytes that triggers a snapshot before `snapshot_interval` does. */
  snapshotLogBytes: 64 * MIB,
  /** Snapshot chunks in flight per follower. */
  snapshotWindow: 8,
  /** Bytes of a snapshot that are encoded and written before a pause for requests. */
  snapshotSliceBytes: 240 * KIB,
  /** Length of that pause; about half of the time is left for requests. */
  snapshotPauseMs: 5,
} as const;

/** Deno KV allows 64 KiB per value, and per atomic write 800 KiB, 80 KiB of keys and 1,000 mutations. */
export const STORAGE_LIMITS = {
  valueBytes: 60 * KIB,
  atomicBytes: 700 * KIB,
  atomicKeyBytes: 70 * KIB,
  atomicMutations: 900,
  listBatch: 500,
  /** Time for a write to the log. Beyond it, the node stops. */
  writeMs: 30_000,
} as const;

/** Limits of one node. Tests use smaller ones. */
export type NodeLimits = { readonly [Name in keyof typeof RAFT_LIMITS]: number } & {
  readonly historyEvents: number;
  readonly historyBytes: number;
  /** Bytes per snapshot chunk; at most `STORAGE_LIMITS.valueBytes`. */
  readonly snapshotChunkBytes: number;
  readonly writeMs: number;
};

export const NODE_LIMITS: NodeLimits = {
  ...RAFT_LIMITS,
  historyEvents: WATCH_LIMITS.historyEvents,
  historyBytes: WATCH_LIMITS.historyBytes,
  snapshotChunkBytes: STORAGE_LIMITS.valueBytes,
  writeMs: STORAGE_LIMITS.writeMs,
};

/** Limits of connections between nodes. */
export const TRANSPORT_LIMITS = {
  /** Bytes of a frame body: the largest append message plus overhead. */
  frameBytes: 2 * MIB,
  /** The same before the handshake. */
  helloBytes: 64 * KIB,
  /** Time for the hello of an inbound connection. */
  helloMs: 5_000,
  /** Connections without a handshake; above it the oldest of them is closed. */
  unidentifiedConnections: 64,
  /** Messages queued per peer; above it the oldest is dropped. */
  queueMessages: 4_096,
  /** Bytes of the same queue: a full window of append messages plus overhead. */
  queueBytes: 24 * MIB,
  /** Messages queued for longer than this for a disconnected peer are dropped. */
  queueMs: 1_000,
  /** Pending requests per peer, and responses queued for it. */
  pendingRequests: 16_384,
  /** Bytes per request and per response: the largest command plus overhead. */
  requestBytes: 33 * MIB,
  /** Bytes of all pending requests per peer. */
  pendingRequestBytes: 64 * MIB,
  /** Larger requests and responses are split, so that messages can be sent in between. */
  fragmentBytes: 64 * KIB,
  /** Approximate bytes per write to the socket. */
  batchBytes: 256 * KIB,
  connectMs: 1_000,
  /** Time for each step of the proof of `cluster.secret`. */
  proofMs: 500,
  /** Time for the peer's response to the hello of an outbound connection. */
  welcomeMs: 2_000,
  pingMs: 500,
  /** A connection that receives nothing, or cannot be written to, for this long is closed. */
  idleMs: 2_000,
  /** Time that a closing connection has to deliver what was already written. */
  lingerMs: 250,
  /** Reconnect delay; it doubles up to the maximum. */
  backoffMinMs: 50,
  backoffMaxMs: 500,
} as const;

/** Transport limits of one node. Tests use smaller ones. */
export type TransportLimits = { readonly [Name in keyof typeof TRANSPORT_LIMITS]: number };

export const WORKER_LIMITS = {
  /** Workers in a cluster. Every node has a connection to each of them. */
  count: 200,
  /** The ids of workers follow this one, unless a voter has one of them. */
  baseId: 1_000_000,
  /** Ids that are reserved for workers. */
  idCount: 1_000_000_000,
  /** A worker is removed after a silence of this many owner timeouts. */
  silentTimeouts: 3,
  /** How long a worker that stops tries to hand over. Kubernetes kills it after 30 seconds. */
  handOverMs: 20_000,
  /** Removed workers whose replayed and adopted dead letters are remembered. */
  rememberedLetterOrigins: 200,
  /** Removed workers of which a partition remembers the last offset. */
  rememberedEpochEnds: 4,
} as const;
