// Original file: job.proto

import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "../../conveyor_etl/job/Period.ts";

export interface CancelJobRequest {
  "job_id"?: string;
  /**
   * If set, a later run is cancelled only as a part of a backfill.
   */
  "number"?: number;
  /**
   * Fails with ABORTED if the job has a backfill.
   */
  "only_run"?: boolean;
  /**
   * Fails with ABORTED if the job has a backfill that is not the rest of this one.
   */
  "expected_backfill"?: _conveyor_etl_job_Period | null;
  "_number"?: "number";
}

export interface CancelJobRequest__Output {
  "job_id": string;
  /**
   * If set, a later run is cancelled only as a part of a backfill.
   */
  "number"?: number;
  /**
   * Fails with ABORTED if the job has a backfill.
   */
  "only_run": boolean;
  /**
   * Fails with ABORTED if the job has a backfill that is not the rest of this one.
   */
  "expected_backfill": _conveyor_etl_job_Period__Output | null;
  "_number"?: "number";
}
