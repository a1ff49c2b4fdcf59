// Original file: job.proto

import type { Long } from "@grpc/proto-loader";

export interface BackfillJobRequest {
  "job_id"?: string;
  /**
   * Selects the periods that start in this range, without its end. A date or a time, such as
   * 2026-03-01; without an offset, it is in the time zone of the job.
   */
  "from"?: string;
  "to"?: string;
  /**
   * The call fails if the job has another `revision`, or another last run.
   */
  "expected_revision"?: number | string | Long;
  "expected_last_run"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_last_run"?: "expected_last_run";
}

export interface BackfillJobRequest__Output {
  "job_id": string;
  /**
   * Selects the periods that start in this range, without its end. A date or a time, such as
   * 2026-03-01; without an offset, it is in the time zone of the job.
   */
  "from": string;
  "to": string;
  /**
   * The call fails if the job has another `revision`, or another last run.
   */
  "expected_revision"?: string;
  "expected_last_run"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_last_run"?: "expected_last_run";
}
