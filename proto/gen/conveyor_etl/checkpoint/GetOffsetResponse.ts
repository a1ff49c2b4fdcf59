// Original file: checkpoint.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type {
  PartitionOwner as _conveyor_etl_checkpoint_PartitionOwner,
  PartitionOwner__Output as _conveyor_etl_checkpoint_PartitionOwner__Output,
} from "../../conveyor_etl/checkpoint/PartitionOwner.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * By partition.
 */
export interface GetOffsetResponse {
  "offsets"?: { [key: number]: number | string | Long };
  /**
   * `timestamp` of the commit, if a client has given one.
   */
  "timestamps"?: { [key: number]: _google_protobuf_Timestamp };
  /**
   * Only for partitions whose records the router accepts.
   */
  "owners"?: { [key: number]: _conveyor_etl_checkpoint_PartitionOwner };
}

/**
 * By partition.
 */
export interface GetOffsetResponse__Output {
  "offsets": { [key: number]: string };
  /**
   * `timestamp` of the commit, if a client has given one.
   */
  "timestamps": { [key: number]: _google_protobuf_Timestamp__Output };
  /**
   * Only for partitions whose records the router accepts.
   */
  "owners": { [key: number]: _conveyor_etl_checkpoint_PartitionOwner__Output };
}
