// Original file: router.proto

import type {
  PipelineConfig as _conveyor_etl_router_PipelineConfig,
  PipelineConfig__Output as _conveyor_etl_router_PipelineConfig__Output,
} from "../../conveyor_etl/router/PipelineConfig.ts";
import type { Long } from "@grpc/proto-loader";

export interface UpdatePipelineRequest {
  "pipeline_id"?: string;
  "config"?: _conveyor_etl_router_PipelineConfig | null;
  /**
   * Fails with ABORTED if this is not the current version. 0 disables the check.
   */
  "expected_version"?: number | string | Long;
  /**
   * Validate the pipeline without storing it.
   */
  "validate_only"?: boolean;
  /**
   * With validate_only: the node connects to the databases of a mirror, and compares their tables.
   */
  "list_obstacles"?: boolean;
}

export interface UpdatePipelineRequest__Output {
  "pipeline_id": string;
  "config": _conveyor_etl_router_PipelineConfig__Output | null;
  /**
   * Fails with ABORTED if this is not the current version. 0 disables the check.
   */
  "expected_version": string;
  /**
   * Validate the pipeline without storing it.
   */
  "validate_only": boolean;
  /**
   * With validate_only: the node connects to the databases of a mirror, and compares their tables.
   */
  "list_obstacles": boolean;
}
