// Original file: job.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";

export interface Period {
  "start"?: _google_protobuf_Timestamp | null;
  /**
   * Not included.
   */
  "end"?: _google_protobuf_Timestamp | null;
  /**
   * Both times in the time zone of the job.
   */
  "text"?: string;
}

export interface Period__Output {
  "start": _google_protobuf_Timestamp__Output | null;
  /**
   * Not included.
   */
  "end": _google_protobuf_Timestamp__Output | null;
  /**
   * Both times in the time zone of the job.
   */
  "text": string;
}
