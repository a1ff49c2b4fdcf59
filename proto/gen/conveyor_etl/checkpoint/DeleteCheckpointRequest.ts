// Original file: checkpoint.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";

export interface DeleteCheckpointRequest {
  "service_id"?: string;
  /**
   * As in SaveCheckpointRequest.
   */
  "registration_id"?: string;
  /**
   * Fails with ABORTED if the checkpoint has another `created_at`. Since 0.9.0.
   */
  "expected_created_at"?: _google_protobuf_Timestamp | null;
}

export interface DeleteCheckpointRequest__Output {
  "service_id": string;
  /**
   * As in SaveCheckpointRequest.
   */
  "registration_id": string;
  /**
   * Fails with ABORTED if the checkpoint has another `created_at`. Since 0.9.0.
   */
  "expected_created_at": _google_protobuf_Timestamp__Output | null;
}
