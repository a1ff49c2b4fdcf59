// Original file: job.proto

import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "../../conveyor_etl/job/Period.ts";

export interface BackfillJobResponse {
  /**
   * From the start of the first period to the end of the last.
   */
  "range"?: _conveyor_etl_job_Period | null;
  /**
   * The runs of the backfill have higher numbers.
   */
  "last_run"?: number;
}

export interface BackfillJobResponse__Output {
  /**
   * From the start of the first period to the end of the last.
   */
  "range": _conveyor_etl_job_Period__Output | null;
  /**
   * The runs of the backfill have higher numbers.
   */
  "last_run": number;
}
