// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DisablePipelineRequest {
  "pipeline_id"?: string;
  /**
   * Without effect: accepted records are always processed.
   */
  "drain"?: boolean;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision"?: number | string | Long;
}

export interface DisablePipelineRequest__Output {
  "pipeline_id": string;
  /**
   * Without effect: accepted records are always processed.
   */
  "drain": boolean;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision": string;
}
