// Original file: checkpoint.proto

import type {
  PartitionOffsets as _conveyor_etl_checkpoint_PartitionOffsets,
  PartitionOffsets__Output as _conveyor_etl_checkpoint_PartitionOffsets__Output,
} from "../../conveyor_etl/checkpoint/PartitionOffsets.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface CheckpointInfo {
  "service_id"?: string;
  "checkpoint_id"?: string;
  "data_bytes"?: number | string | Long;
  "source_offsets"?: { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets };
  "created_at"?: _google_protobuf_Timestamp | null;
}

export interface CheckpointInfo__Output {
  "service_id": string;
  "checkpoint_id": string;
  "data_bytes": string;
  "source_offsets": { [key: string]: _conveyor_etl_checkpoint_PartitionOffsets__Output };
  "created_at": _google_protobuf_Timestamp__Output | null;
}
