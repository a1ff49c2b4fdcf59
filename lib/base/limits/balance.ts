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
  /** Pause before a partition that could not move is tried again. */
  retryMs: 15_000,
  /** A released partition gets no owner for so long, since a deletion of its offset may follow. */
  releasedMs: 500,
} as const;
