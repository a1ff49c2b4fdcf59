// Original file: checkpoint.proto

import type {
  PartitionOffsets as _conveyor_etl_checkpoint_PartitionOffsets,
  PartitionOffsets__Output as _conveyor_etl_checkpoint_PartitionOffsets__Output,
} from "../../conveyor_etl/checkpoint/PartitionOffsets.ts";

export interface GroupOffsets {
  "group_id"?: string;
  /**
   * By source.
   */
  "source_offsets"?: { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets };
  /**
   * Number of current members.
   */
  "members"?: number;
  /**
   * The sources' own offsets, also in the partitions in which the group has not committed.
   */
  "latest_offsets"?: { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets };
}

export interface GroupOffsets__Output {
  "group_id": string;
  /**
   * By source.
   */
  "source_offsets": { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets__Output };
  /**
   * Number of current members.
   */
  "members": number;
  /**
   * The sources' own offsets, also in the partitions in which the group has not committed.
   */
  "latest_offsets": { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets__Output };
}
