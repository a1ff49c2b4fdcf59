// Original file: job.proto

import type {
  JobConfig as _conveyor_etl_job_JobConfig,
  JobConfig__Output as _conveyor_etl_job_JobConfig__Output,
} from "../../conveyor_etl/job/JobConfig.ts";
import type {
  JobStatus as _conveyor_etl_job_JobStatus,
  JobStatus__Output as _conveyor_etl_job_JobStatus__Output,
} from "../../conveyor_etl/job/JobStatus.ts";

export interface GetJobResponse {
  "config"?: _conveyor_etl_job_JobConfig | null;
  /**
   * With the whole history in `recent_runs`.
   */
  "status"?: _conveyor_etl_job_JobStatus | null;
}

export interface GetJobResponse__Output {
  "config": _conveyor_etl_job_JobConfig__Output | null;
  /**
   * With the whole history in `recent_runs`.
   */
  "status": _conveyor_etl_job_JobStatus__Output | null;
}
