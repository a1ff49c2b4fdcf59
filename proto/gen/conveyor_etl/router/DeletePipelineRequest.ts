// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DeletePipelineRequest {
  "pipeline_id"?: string;
  /**
   * Delete a pipeline that is enabled or has queued records.
   */
  "force"?: boolean;
  /**
   * Fails with ABORTED if this is not the current version. 0 disables the check.
   */
  "expected_version"?: number | string | Long;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision"?: number | string | Long;
  /**
   * Fails with ABORTED if more records are queued.
   */
  "expected_pending"?: number | string | Long;
  "_expected_pending"?: "expected_pending";
}

export interface DeletePipelineRequest__Output {
  "pipeline_id": string;
  /**
   * Delete a pipeline that is enabled or has queued records.
   */
  "force": boolean;
  /**
   * Fails with ABORTED if this is not the current version. 0 disables the check.
   */
  "expected_version": string;
  /**
   * Fails with ABORTED if this is not `PipelineStatus.revision`. 0 disables the check.
   */
  "expected_revision": string;
  /**
   * Fails with ABORTED if more records are queued.
   */
  "expected_pending"?: string;
  "_expected_pending"?: "expected_pending";
}
