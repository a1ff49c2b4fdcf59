// Original file: router.proto

import type {
  PipelineConfig as _conveyor_etl_router_PipelineConfig,
  PipelineConfig__Output as _conveyor_etl_router_PipelineConfig__Output,
} from "../../conveyor_etl/router/PipelineConfig.ts";

export interface CreatePipelineRequest {
  "config"?: _conveyor_etl_router_PipelineConfig | null;
  /**
   * Validate the pipeline without storing it.
   */
  "validate_only"?: boolean;
  /**
   * With validate_only: the node connects to the databases of a mirror, and compares their tables.
   */
  "list_obstacles"?: boolean;
}

export interface CreatePipelineRequest__Output {
  "config": _conveyor_etl_router_PipelineConfig__Output | null;
  /**
   * Validate the pipeline without storing it.
   */
  "validate_only": boolean;
  /**
   * With validate_only: the node connects to the databases of a mirror, and compares their tables.
   */
  "list_obstacles": boolean;
}
