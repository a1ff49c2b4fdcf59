// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DeletePipelineResponse {
  "success"?: boolean;
  "error"?: string;
  /**
   * Queued records, which become dead letters.
   */
  "pending_records"?: number | string | Long;
}

export interface DeletePipelineResponse__Output {
  "success": boolean;
  "error": string;
  /**
   * Queued records, which become dead letters.
   */
  "pending_records": string;
}
