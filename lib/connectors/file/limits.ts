import { MIB } from "../../base/mod.ts";

/** Limits of the `file` source and sink. */
export const FILE_LIMITS = {
  /** Files of one source. Each is a partition. */
  files: 10_000,
  /** Files of a source up to which those with an unfinished last line stay open. */
  openFiles: 500,
  /** The part of the process's descriptors that the logs of one source keep open. */
  descriptorShare: 0.25,
  /** Time without a change after which a file counts as complete. */
  restMs: 5_000,
  /** Files of a folder up to which a renamed file is found under any name. Beyond, its name must have the old stem. */
  smallFolder: 200,
  /** Loaded files of a source that are checked for changes in a second. */
  pollsPerSecond: 50,
  /** Quiet logs of a source that are checked for changes in a second. */
  logPollsPerSecond: 400,
  /** Quiet folders of a pattern that each listing checks for changes. */
  foldersPerListing: 100,
  /** Rate at which a growing file is read again, to notice that it was overwritten. */
  checkBytesPerSecond: 1 * MIB,
  /** Bytes of a CSV file that is rewritten for a new column. A larger one is rotated. */
  csvRewriteBytes: 64 * MIB,
  /** Records per write, unless the stage sets `batch`. Each write opens and syncs the file. */
  batchRecords: 4_000,
  /** Time for which a sink does not check again that it may write a file. */
  checkMs: 1_000,
  /** Files that a sink writes at the same time. */
  filesWrittenAtOnce: 8,
  /** UTF-8 bytes of a name in a path with expressions. File systems take 255, and rotation adds 20. */
  nameBytes: 235,
  /** Names with values that a sink remembers, to notice two that share a file before either is on disk. */
  claimedNames: 10_000,
  /** Folders whose names a sink remembers for the same purpose. */
  listedFolders: 64,
  /** Files that a source reads at the same time. */
  filesAtOnce: 8,
} as const;
