// Original file: job.proto

import type {
  Run as _conveyor_etl_job_Run,
  Run__Output as _conveyor_etl_job_Run__Output,
} from "../../conveyor_etl/job/Run.ts";

export interface GetRunResponse {
  "run"?: _conveyor_etl_job_Run | null;
  /**
   * The output of all attempts.
   */
  "log"?: string;
}

export interface GetRunResponse__Output {
  "run": _conveyor_etl_job_Run__Output | null;
  /**
   * The output of all attempts.
   */
  "log": string;
}
