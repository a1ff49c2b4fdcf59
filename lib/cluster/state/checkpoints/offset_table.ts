import type { Revision, Timestamp } from "../../../base/mod.ts";
import { PartitionTable, type ReadonlyPartitionTable } from "./partition_table.ts";

/** The progress of a source in one partition. */
export type CommittedOffset = {
  readonly offset: bigint;
  /** As given with the commit. */
  readonly timestamp: Timestamp | undefined;
  /** When the offset was last set back, if ever. From feature version 4 on, also the first claim of a partition. */
  readonly resetRevision?: Revision;
};

export type ReadonlyOffsetTable = ReadonlyPartitionTable<CommittedOffset>;

/** Committed offsets by source and partition. */
export class OffsetTable extends PartitionTable<CommittedOffset> {}

export function newCommittedOffset(
  offset: bigint,
  timestamp: Timestamp | undefined,
  resetRevision: Revision | undefined,
): CommittedOffset {
  return resetRevision === undefined ? { offset, timestamp } : { offset, timestamp, resetRevision };
}
