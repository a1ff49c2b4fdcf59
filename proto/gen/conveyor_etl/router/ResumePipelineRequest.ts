// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface ResumePipelineRequest {
  "pipeline_id"?: string;
  /**
   * Empty for all stages.
   */
  "stage_id"?: string;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision"?: number | string | Long;
}

export interface ResumePipelineRequest__Output {
  "pipeline_id": string;
  /**
   * Empty for all stages.
   */
  "stage_id": string;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision": string;
}
