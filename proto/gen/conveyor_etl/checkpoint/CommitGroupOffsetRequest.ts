// Original file: checkpoint.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface CommitGroupOffsetRequest {
  "group_id"?: string;
  "source_id"?: string;
  "partition"?: number;
  /**
   * A lower value than the committed one fails unless `reset` is set.
   */
  "offset"?: number | string | Long;
  "timestamp"?: _google_protobuf_Timestamp | null;
  /**
   * Allow a lower offset.
   */
  "reset"?: boolean;
  /**
   * Fencing: with service_id and generation, the commit fails unless the service owns the
   * partition in this generation. Set both or neither.
   */
  "service_id"?: string;
  "generation"?: number | string | Long;
  /**
   * As in CommitOffsetRequest. 0 if the group has not committed in the partition.
   */
  "expected_offset"?: number | string | Long;
  "_expected_offset"?: "expected_offset";
}

export interface CommitGroupOffsetRequest__Output {
  "group_id": string;
  "source_id": string;
  "partition": number;
  /**
   * A lower value than the committed one fails unless `reset` is set.
   */
  "offset": string;
  "timestamp": _google_protobuf_Timestamp__Output | null;
  /**
   * Allow a lower offset.
   */
  "reset": boolean;
  /**
   * Fencing: with service_id and generation, the commit fails unless the service owns the
   * partition in this generation. Set both or neither.
   */
  "service_id": string;
  "generation": string;
  /**
   * As in CommitOffsetRequest. 0 if the group has not committed in the partition.
   */
  "expected_offset"?: string;
  "_expected_offset"?: "expected_offset";
}
