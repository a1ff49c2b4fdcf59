/**
 * Commands about the partitions of sources: which node owns them, and up to where their records are
 * finished. Most have many entries, each applied or refused by itself; see `PartitionResults`.
 * `inPartitionBatches` splits entries into commands that fit into the log.
 */
import type { NodeId, Revision } from "../../../base/mod.ts";
import type { FinishedReplays } from "./tombstones.ts";
import type { FinishedCounts } from "./finished_counts.ts";
import type { CopiesChange } from "./ownership.ts";
import type { PresenceEvent } from "./presence.ts";
import type { SourcePosition } from "./source_offset_table.ts";

export type PartitionId = { readonly sourceId: string; readonly partition: number };

/** A partition in one of its epochs. In another epoch, the entry of a command is refused. */
export type PartitionEpoch = PartitionId & { readonly epoch: Revision };

/**
 * `nodeId` becomes the owner, in a new epoch: the revision of the command. The replaced owner joins
 * the earlier ones. Refused for a node that was removed from the cluster.
 */
export type ClaimPartitions = {
  readonly type: "claim_partitions";
  readonly nodeId: NodeId;
  /** `epoch` is the one that the claim replaces, 0 for a partition that never had an owner. */
  readonly partitions: readonly PartitionEpoch[];
  /** From feature version 3 on. The leader sets `members`. A worker's claim without `isWanted` clears the mark. */
  readonly copies?: { readonly isWanted: boolean; readonly members: readonly NodeId[] };
};

/**
 * The owner starts to copy the records of partitions, has copied all that are unfinished, or stops
 * copying. Refused if a node has been removed that it did not know of. `unmark` comes from a node whose
 * copy is damaged; if no other node can have the records, they are listed as lost. With `excuse`, the owner
 * has copied all to nodes that are present.
 */
export type SetCopies = {
  readonly type: "set_copies";
  readonly nodeId: NodeId;
  readonly change: CopiesChange;
  readonly removalCount: number;
  readonly partitions: readonly PartitionEpoch[];
  /** From feature version 4 on. Refused if a node has come or gone after this revision. */
  readonly knownRevision?: Revision;
};

/**
 * A node comes or goes. A start claims its copied partitions again, so that all members hand over what its
 * disk may have lost. A `leave` is refused if a node has started, or this one has returned, after
 * `knownRevision`.
 */
export type ReportPresence = {
  readonly type: "report_presence";
  readonly nodeId: NodeId;
  readonly event: PresenceEvent;
  readonly knownRevision: Revision;
  /** Those that have started. */
  readonly members: readonly NodeId[];
};

/**
 * The record store of the node has this stamp, and all that was written before it. A store that has a lower
 * one later is an older copy. A lower stamp than the known one changes nothing.
 */
export type StampDisk = {
  readonly type: "stamp_disk";
  readonly nodeId: NodeId;
  readonly stamp: number;
};

/** Gives a new worker its id. Changes nothing if it has one, or if the cluster has its limit of workers. */
export type EnrollWorker = {
  readonly type: "enroll_worker";
  readonly incarnation: string;
  /** The ids of workers avoid these. */
  readonly members: readonly NodeId[];
};

/** Only in feature version 7: the worker's dead letters are on a voter again. It must name the last loss of a disk. */
export type ConfirmWorker = {
  readonly type: "confirm_worker";
  readonly nodeId: NodeId;
  readonly uncopiedSince: Revision;
};

/** Commits offsets of the owner's epochs. A lower offset than the committed one changes nothing. */
export type CommitPartitionOffsets = {
  readonly type: "commit_partition_offsets";
  readonly nodeId: NodeId;
  readonly offsets: readonly PartitionOffset[];
  /** Totals of the node with the records that these offsets pass. Ignored if an entry is refused. */
  readonly counts?: readonly FinishedCounts[];
  /** Those that `counts` has as finished. From feature version 4 on. */
  readonly replays?: readonly FinishedReplays[];
  /** Counts of a pipeline that was created later belong to its predecessor. From feature version 6 on. */
  readonly knownRevision?: Revision;
};

export type PartitionOffset = PartitionEpoch & {
  readonly offset: bigint;
  /** Replaces the position of a built-in source; undefined to keep it. */
  readonly position?: SourcePosition;
};

/** The node holds no records of these partitions any more, and leaves their earlier owners. */
export type SettlePartitions = {
  readonly type: "settle_partitions";
  readonly nodeId: NodeId;
  readonly partitions: readonly PartitionEpoch[];
};

/** The owner gives partitions up, and joins their earlier owners. Begins a new epoch. */
export type ReleasePartitions = {
  readonly type: "release_partitions";
  readonly nodeId: NodeId;
  readonly partitions: readonly PartitionEpoch[];
};

/**
 * Sets the committed offset of a partition to any value, in a new epoch of the same owner, which
 * must have finished all accepted records.
 * Errors: `aborted` (another epoch), `failed_precondition` (earlier owners may hold records).
 */
export type ResetPartitionOffset = PartitionEpoch & {
  readonly type: "reset_partition_offset";
  readonly nodeId: NodeId;
  readonly offset: bigint;
  /** Set if the source continues there with the same numbers, so that its records keep their ids. */
  readonly position?: SourcePosition | undefined;
};

/**
 * The node was removed from the cluster. Its partitions have no owner, in a new epoch, and nothing
 * waits for its records any more: they are listed as lost, unless they have copies.
 */
export type ForgetNode = {
  readonly type: "forget_node";
  readonly nodeId: NodeId;
  /** The members that have started. Entries before feature version 3 lack this field. */
  readonly members?: readonly NodeId[];
  /** The node never started, so it holds no copies. From feature version 5 on, and only with `members`. */
  readonly isUnstarted?: boolean;
  /**
   * Changes nothing if a partition with copies would be listed as lost. From feature version 6 on, and only
   * with `isUnstarted`.
   */
  readonly keepsRecords?: boolean;
};

/** The sources have sent these lost records again: they are not listed any more. */
export type ClearLost = {
  readonly type: "clear_lost";
  readonly losses: readonly PartitionLoss[];
};

export type PartitionLoss = PartitionId & {
  /** The removed node that had the records. */
  readonly nodeId: NodeId;
};

/**
 * Deletes the committed offsets, owners and watermarks of a source, or of one of its partitions.
 * Errors: `failed_precondition` (a partition has an owner, or earlier owners may hold records).
 */
export type DeleteOffsets = {
  readonly type: "delete_offsets";
  readonly sourceId: string;
  /** Undefined for all partitions. */
  readonly partition: number | undefined;
};

export type SourceCommand =
  | ClaimPartitions
  | CommitPartitionOffsets
  | SettlePartitions
  | ReleasePartitions
  | ResetPartitionOffset
  | ForgetNode
  | ClearLost
  | SetCopies
  | ReportPresence
  | StampDisk
  | EnrollWorker
  | ConfirmWorker
  | DeleteOffsets;

/** Whether each entry of the command was applied, in order. */
export type PartitionResults = { readonly applied: readonly boolean[] };

/** Result of `delete_offsets`: the number of partitions. */
export type DeletedOffsets = { readonly deletedPartitions: number };
