/** Commands that remove state which is no longer used. */
import type { Millis, NodeId } from "../../../base/mod.ts";
import type { PartitionEpoch } from "../sources/commands.ts";

/**
 * Adds `elapsedMs` to the age of idle groups and expired tokens, and removes those that reach their retention.
 * The leader measures that time on its monotonic clock, so a jump of the wall clock removes nothing.
 */
export type AgeState = {
  readonly type: "age_state";
  readonly elapsedMs: Millis;
  /** 0 keeps the offsets of idle groups. */
  readonly groupOffsetsMs: Millis;
  /** 0 keeps expired tokens. */
  readonly expiredTokensMs: Millis;
};

/** Errors: `failed_precondition` (the group has members). */
export type DeleteGroupOffsets = {
  readonly type: "delete_group_offsets";
  readonly groupId: string;
  /** Undefined for all sources. */
  readonly sourceId: string | undefined;
};

export const RETIREMENT_CHANGES = ["gone", "back", "forget"] as const;
export type RetirementChange = typeof RETIREMENT_CHANGES[number];

export type RetiredPartition = PartitionEpoch & { readonly offset: bigint };

/**
 * The input of these partitions is gone, is back, or has been gone for so long that they are removed. An entry
 * is refused if its epoch or offset has changed, or if another node owns it.
 */
export type RetirePartitions = {
  readonly type: "retire_partitions";
  readonly nodeId: NodeId;
  readonly change: RetirementChange;
  readonly partitions: readonly RetiredPartition[];
};

export type RetentionCommand = AgeState | DeleteGroupOffsets | RetirePartitions;
