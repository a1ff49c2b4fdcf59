/** What nodes exchange as JSON about their statistics and dead letters. */
import { Buffer } from "node:buffer";
import type { Millis, NodeId } from "../../base/mod.ts";
import type { DeadLetterCount, DeadLetterKey } from "../../cluster/storage/mod.ts";
import { decodeRecordId } from "../../model/record/mod.ts";
import type { NodeReport } from "../problems/node_problems.ts";
import type { DeadLetterFilter, DeadLetterRange } from "../dead_letters/dead_letter_manager.ts";
import { RecordSelection, type SelectedRecord } from "../dead_letters/record_selection.ts";
import type { SearchCounts } from "../search/record_search.ts";

/** Version and resources of a node. */
export type NodeUsage = NodeReport & {
  readonly version: string;
  /** Memory of the process. */
  readonly memoryBytes: number;
  /** Of the file system with the data directory. */
  readonly diskFreeBytes: number;
  readonly diskTotalBytes: number;
  readonly deadLetters?: number;
  /** The node's share of the partitions that count for balance. */
  readonly partitions?: number | undefined;
  /** A load of 1 is a whole core. */
  readonly load?: number | undefined;
  /** Undefined if it has none that other hosts can use. */
  readonly httpUrl?: string | undefined;
};

/** As `router.WaitingRecord`. */
export type WaitingRecord = {
  /** In base64. */
  readonly record: string;
  readonly nodeId: NodeId;
  /** Wall-clock time. */
  readonly since: Millis;
  readonly isTruncated: boolean;
  readonly stageId: string;
};

export type WaitingMatches = {
  readonly records: readonly WaitingRecord[];
  readonly counts: SearchCounts;
};

/** The copies that a node has of the dead letters of another. */
export type CopiedLetters = {
  readonly counts: readonly DeadLetterCount[];
  /** Whether it has all. That holds until `removalCount` rises. */
  readonly isComplete: boolean;
  readonly removalCount: number;
};

/** A record of a `SelectedRecord`, in base64. */
type EncodedRecord = {
  readonly id: string;
  readonly record?: string | undefined;
  readonly checksum?: number | undefined;
};

type Selection = {
  readonly filter: DeadLetterFilter;
  /** Null for all. */
  readonly records: readonly EncodedRecord[] | null;
};

export type ListRequest = Selection & {
  /** The absent node whose copies are listed instead of its own. */
  readonly origin?: NodeId;
  readonly after: DeadLetterKey | null;
  readonly limit: number;
};

export type ChangeRequest = Selection & { readonly range: DeadLetterRange };

export function encodeSelection(
  records: readonly SelectedRecord[] | undefined,
): readonly EncodedRecord[] | null {
  return records?.map(({ id, record, checksum }) => ({
    checksum,
    id: Buffer.from(id).toString("base64"),
    record: record && Buffer.from(record).toString("base64"),
  })) ?? null;
}

export function decodeSelection(records: readonly EncodedRecord[] | null): RecordSelection {
  return new RecordSelection(
    records?.map(({ id, record, checksum }) => ({
      checksum,
      id: decodeRecordId(Buffer.from(id, "base64")),
      record: record === undefined ? undefined : Buffer.from(record, "base64"),
    })),
  );
}

/** Without an id, it asks for all pipelines. */
export type SummaryRequest = {
  readonly pipelineId?: string | undefined;
  /** Leaves out the pipelines that have no records and no problems on the node. */
  readonly omitsIdle?: true;
};
