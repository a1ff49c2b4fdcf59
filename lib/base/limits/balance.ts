/** Limits of the moves of partitions between nodes. */
export const BALANCE_LIMITS = {
  /** Work is uneven for so long before partitions move, since nodes and pipelines come and go. */
  settleMs: 10_000,
  /** Partitions that leave one node at the same time. */
  concurrentMoves: 1_000,
  /** Pushes wait at most so long while a partition finishes its records. Well below `postWaitMs`. */
  drainMs: 2_000,
  /** A partition without an open batch waits so long for its commit. */
  stallMs: 3_000,
  /** A partition that has to leave waits so long for a blocked stage. */
  blockedMs: 1_000,
  /** A partition that has to leave waits so long for its open batches. */
  evictionMs: 15_000,
  /** A blocked partition that goes back waits so long for a moment without an open call. */
  rescueMs: 45_000,
  /** Pause before a partition that could not move is tried again. */
  retryMs: 15_000,
  /** A released partition gets no owner for so long, since a deletion of its offset may follow. */
  releasedMs: 500,
} as const;

/** A _load_ is the busy time of a node's thread per second, from 0 to 1. */
export const LOAD_LIMITS = {
  sampleMs: 4_000,
  /** Loads are means over this time, so that a short burst moves nothing. */
  windowMs: 20_000,
  /** Waits for a core count as busy time if the thread has work for so much of a sample. */
  saturated: 0.8,
  /** A node gives work away from this load on. */
  busy: 0.4,
  /** Moves for load must lower it by so much. */
  gain: 0.1,
  /** A partition below this load moves only for counts. */
  idle: 0.001,
  /** The load per node in the count of needed nodes. */
  target: 0.7,
  /** A node reports its load when it has changed by so much. */
  reportedChange: 0.03,
  /** After a move for load, a partition does not return for so long. */
  noReturnMs: 600_000,
  /** The usual cost of reading and writing a batch, a record and a byte. */
  batchMs: 0.5,
  recordMs: 0.005,
  byteMs: 0.000_01,
  /** A partition's CPU time is at most so many times its usual cost. */
  costFactor: 20,
} as const;

/** Limits for nodes that crash, or on which pipelines block. */
export const PLACEMENT_LIMITS = {
  /** A partition goes back when it has been blocked for so long, before its first delivery. */
  blockedMs: 10_000,
  /** The wait of a node for partitions. It doubles with each further failure. */
  firstWaitMs: 60_000,
  longestWaitMs: 3_600_000,
  /** After its wait, a node refuses a pipeline that it has returned for so long. */
  refusedMs: 600_000,
  /** Failures count for so long after their wait. */
  forgetMs: 3_600_000,
} as const;
