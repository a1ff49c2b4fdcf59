// Original file: job.proto

import type {
  Run as _conveyor_etl_job_Run,
  Run__Output as _conveyor_etl_job_Run__Output,
} from "../../conveyor_etl/job/Run.ts";

export interface ListRunsResponse {
  "runs"?: (_conveyor_etl_job_Run)[];
  /**
   * Empty on the last page.
   */
  "next"?: string;
}

export interface ListRunsResponse__Output {
  "runs": (_conveyor_etl_job_Run__Output)[];
  /**
   * Empty on the last page.
   */
  "next": string;
}
