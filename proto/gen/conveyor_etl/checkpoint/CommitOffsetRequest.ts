// Original file: checkpoint.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface CommitOffsetRequest {
  "source_id"?: string;
  "partition"?: number;
  /**
   * Sequence number of the last processed record. A lower value than the committed one fails unless
   * `reset` is set.
   */
  "offset"?: number | string | Long;
  "timestamp"?: _google_protobuf_Timestamp | null;
  /**
   * Allow a lower offset. Fails for a built-in source that cannot continue after it.
   */
  "reset"?: boolean;
  /**
   * With `reset`: fails with ABORTED if the committed offset is another one. Since 0.9.0.
   */
  "expected_offset"?: number | string | Long;
  "_expected_offset"?: "expected_offset";
}

export interface CommitOffsetRequest__Output {
  "source_id": string;
  "partition": number;
  /**
   * Sequence number of the last processed record. A lower value than the committed one fails unless
   * `reset` is set.
   */
  "offset": string;
  "timestamp": _google_protobuf_Timestamp__Output | null;
  /**
   * Allow a lower offset. Fails for a built-in source that cannot continue after it.
   */
  "reset": boolean;
  /**
   * With `reset`: fails with ABORTED if the committed offset is another one. Since 0.9.0.
   */
  "expected_offset"?: string;
  "_expected_offset"?: "expected_offset";
}
