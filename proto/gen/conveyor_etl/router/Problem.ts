// Original file: router.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface Problem {
  /**
   * Stable; `help CODE` explains it.
   */
  "code"?: string;
  /**
   * loss, repeat, changed, stalled or advice.
   */
  "effect"?: string;
  /**
   * These three are empty or 0 where they do not apply.
   */
  "pipeline_id"?: string;
  "stage_id"?: string;
  "node_id"?: number | string | Long;
  /**
   * Not set if it is unknown.
   */
  "since"?: _google_protobuf_Timestamp | null;
  "text"?: string;
  "remedy"?: string;
  /**
   * Whether `pipeline_id` is the id of a job.
   */
  "is_of_job"?: boolean;
}

export interface Problem__Output {
  /**
   * Stable; `help CODE` explains it.
   */
  "code": string;
  /**
   * loss, repeat, changed, stalled or advice.
   */
  "effect": string;
  /**
   * These three are empty or 0 where they do not apply.
   */
  "pipeline_id": string;
  "stage_id": string;
  "node_id": string;
  /**
   * Not set if it is unknown.
   */
  "since": _google_protobuf_Timestamp__Output | null;
  "text": string;
  "remedy": string;
  /**
   * Whether `pipeline_id` is the id of a job.
   */
  "is_of_job": boolean;
}
