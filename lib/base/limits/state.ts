import { KIB, MIB } from "./units.ts";

export const WATCH_LIMITS = {
  /** Changes kept in the history, from which watches resume. */
  historyEvents: 10_000,
  /** Approximate bytes of the records in the history, which is part of every snapshot. */
  historyBytes: 16 * MIB,
  bookmarkIntervalMs: 9_000,
  /** A node with open watches confirms this often that it reaches a majority. */
  confirmIntervalMs: 500,
} as const;

/** Limits of checkpoints and committed offsets. */
export const CHECKPOINT_LIMITS = {
  /** Sources per page of a list. */
  sourcePageSize: 1_000,
  /** A page of checkpoints or watermarks ends once it has this many partitions. */
  pagePartitions: 5_000,
  /** Bytes of all checkpoints and uploads. Above it a request fails with RESOURCE_EXHAUSTED. */
  totalBytes: 512 * MIB,
  /** Bytes that count for a checkpoint besides its data, and for each source in it. */
  recordBytes: 512,
  /** Bytes that count for each partition in a checkpoint. */
  offsetBytes: 64,
  /** An upload that receives no data for this long, in replicated time, is removed. */
  uploadIdleMs: 60_000,
  /** Concurrent uploads per node; others wait. */
  uploads: 2,
  /** Parts of one upload in flight. */
  uploadWindow: 2,
  /**
   * Bytes of all running and waiting uploads per node. Above it a request fails with
   * RESOURCE_EXHAUSTED, unless there is no other upload.
   */
  uploadBytes: 128 * MIB,
} as const;

/** Limits of one command about many source partitions; see `inPartitionBatches`. */
export const PARTITION_BATCH_LIMITS = {
  /** 100,000 partitions are claimed by three log entries. */
  partitions: 34_000,
  /** Estimated bytes, so that the command fits into one log entry. */
  bytes: 480 * KIB,
  /** Pipelines whose counts fit into the rest of that log entry. */
  pipelines: 100,
} as const;

/** Limits of the notices of vanished input, per pipeline. */
export const NOTICE_LIMITS = {
  /** The newest notices keep their text; older ones are only counted. */
  listed: 20,
  /** The newest keys, by which a repeated report is recognized. */
  keys: 1_000,
  /** UTF-16 units of a text; a longer one is cut. */
  messageLength: 2_000,
} as const;

/** Limits of the replicated state, far above those of client requests. */
export const STATE_LIMITS = {
  /** Bytes per encoded command. Above it a request fails with RESOURCE_EXHAUSTED. */
  commandBytes: 32 * MIB,
  /** Items of one list in a record: labels count twice, health components four times. */
  listItems: 65_536,
  /** Bytes of one record in a snapshot: the result of two commands of maximum size, plus overhead. */
  snapshotRecordBytes: 80 * MIB,
} as const;

/** Estimated bytes of memory, for `limits.max_state_bytes`. */
export const STATE_SIZES = {
  /** A source in a table of offsets or watermarks, without its id. */
  source: 400,
  /** An offset or watermark, without the position of a built-in source. */
  partition: 200,
  /** A group or its table of offsets, without its id. */
  group: 600,
  /** A partition, member or preference of a group. */
  groupEntry: 50,
  /** A stage of a pipeline, without its options. */
  stage: 1_000,
  sidecar: 2_000,
  token: 600,
} as const;

/** Limits of the removal of unused state, and of the comparison of clocks. */
export const RETENTION_LIMITS = {
  /** Unused state is looked for ten times per retention, within these bounds. */
  minIntervalMs: 1_000,
  maxIntervalMs: 60_000,
  /** A running node sees for itself that an input is gone for this long, whatever the wall clock says. */
  observedGoneMs: 3_600_000,
  /** Partitions of one source whose input is gone. Above it, the oldest are forgotten early. */
  gonePartitions: 20_000,
  /** Share of `limits.max_state_bytes` from which `status` warns. */
  stateWarningShare: 0.8,
  /** Difference between two clocks from which `status` warns. */
  clockToleranceMs: 2_000,
  /** Time between two comparisons of the clocks. */
  clockIntervalMs: 5_000,
} as const;
