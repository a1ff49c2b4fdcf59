import { MIB } from "../../base/mod.ts";

/** Limits of the `file` source and sink. */
export const FILE_LIMITS = {
  /** Files of one source. Each is a partition. */
  files: 10_000,
  /** Files of a source up to which followed ones stay open while they do not grow. */
  openFiles: 500,
  /** Time without a change after which a file counts as complete, and a rotated one is left. */
  restMs: 5_000,
  /** Time for which a rotated file can hold up the new one before a warning. A job then ends. */
  rotationMs: 10_000,
  /** Bytes at the start of a log that a program may write again after a truncation. */
  bannerBytes: 64 * 1_024,
  /** Files of a source that are checked for changes in a second. */
  pollsPerSecond: 50,
  /** Rate at which a growing file is read again, to notice that it was overwritten. */
  checkBytesPerSecond: 1 * MIB,
  /** Bytes of a CSV file that is rewritten for a new column. A larger one is rotated. */
  csvRewriteBytes: 64 * MIB,
  /** Time for which a sink does not check again that it may write a file. */
  checkMs: 1_000,
  /** Files that a sink writes at the same time. */
  filesWrittenAtOnce: 8,
  /** UTF-8 bytes of a name in a path with expressions. File systems take 255, and rotation adds 20. */
  nameBytes: 235,
  /** Files that a source reads at the same time. */
  filesAtOnce: 8,
} as const;
