// Original file: router.proto

import type {
  Record as _conveyor_etl_common_Record,
  Record__Output as _conveyor_etl_common_Record__Output,
} from "../../conveyor_etl/common/Record.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface DeadRecord {
  "record"?: _conveyor_etl_common_Record | null;
  "pipeline_id"?: string;
  "stage_id"?: string;
  "error"?: string;
  "attempts"?: number;
  "failed_at"?: _google_protobuf_Timestamp | null;
  /**
   * Node that stores the record. 0 for a dead letter of a job, which all nodes have.
   */
  "node_id"?: number | string | Long;
}

export interface DeadRecord__Output {
  "record": _conveyor_etl_common_Record__Output | null;
  "pipeline_id": string;
  "stage_id": string;
  "error": string;
  "attempts": number;
  "failed_at": _google_protobuf_Timestamp__Output | null;
  /**
   * Node that stores the record. 0 for a dead letter of a job, which all nodes have.
   */
  "node_id": string;
}
