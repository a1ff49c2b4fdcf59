// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DisablePipelineResponse {
  "success"?: boolean;
  /**
   * Accepted records on all nodes that are not processed yet.
   */
  "pending_records"?: number | string | Long;
  /**
   * Also set on success if some nodes did not report their records.
   */
  "error"?: string;
  /**
   * A pause holds back pending records.
   */
  "paused"?: boolean;
}

export interface DisablePipelineResponse__Output {
  "success": boolean;
  /**
   * Accepted records on all nodes that are not processed yet.
   */
  "pending_records": string;
  /**
   * Also set on success if some nodes did not report their records.
   */
  "error": string;
  /**
   * A pause holds back pending records.
   */
  "paused": boolean;
}
