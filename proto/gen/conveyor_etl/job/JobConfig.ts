// Original file: job.proto

import type {
  PipelineConfig as _conveyor_etl_router_PipelineConfig,
  PipelineConfig__Output as _conveyor_etl_router_PipelineConfig__Output,
} from "../../conveyor_etl/router/PipelineConfig.ts";
import type {
  JobSettings as _conveyor_etl_job_JobSettings,
  JobSettings__Output as _conveyor_etl_job_JobSettings__Output,
} from "../../conveyor_etl/job/JobSettings.ts";

export interface JobConfig {
  /**
   * The steps. Its id, `node_id` and `enabled` are those of the job.
   */
  "pipeline"?: _conveyor_etl_router_PipelineConfig | null;
  "settings"?: _conveyor_etl_job_JobSettings | null;
}

export interface JobConfig__Output {
  /**
   * The steps. Its id, `node_id` and `enabled` are those of the job.
   */
  "pipeline": _conveyor_etl_router_PipelineConfig__Output | null;
  "settings": _conveyor_etl_job_JobSettings__Output | null;
}
