// Original file: job.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";

/**
 * The slots in whose place a later one has run.
 */
export interface SkippedSlots {
  "first"?: _google_protobuf_Timestamp | null;
  "last"?: _google_protobuf_Timestamp | null;
  /**
   * Stops at 1000.
   */
  "count"?: number;
}

/**
 * The slots in whose place a later one has run.
 */
export interface SkippedSlots__Output {
  "first": _google_protobuf_Timestamp__Output | null;
  "last": _google_protobuf_Timestamp__Output | null;
  /**
   * Stops at 1000.
   */
  "count": number;
}
