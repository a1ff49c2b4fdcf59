// Original file: job.proto

import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "../../conveyor_etl/job/Period.ts";

export interface RunJobResponse {
  "number"?: number;
  /**
   * Set if the job uses periods.
   */
  "period"?: _conveyor_etl_job_Period | null;
}

export interface RunJobResponse__Output {
  "number": number;
  /**
   * Set if the job uses periods.
   */
  "period": _conveyor_etl_job_Period__Output | null;
}
