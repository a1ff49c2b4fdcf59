// Original file: job.proto

import type { Long } from "@grpc/proto-loader";

export interface RunJobRequest {
  "job_id"?: string;
  /**
   * Forgets where the last run ended.
   */
  "from_start"?: boolean;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: number | string | Long;
  /**
   * Fails with ABORTED if the last run has another number; 0 if there must be none.
   */
  "expected_last_run"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_last_run"?: "expected_last_run";
}

export interface RunJobRequest__Output {
  "job_id": string;
  /**
   * Forgets where the last run ended.
   */
  "from_start": boolean;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: string;
  /**
   * Fails with ABORTED if the last run has another number; 0 if there must be none.
   */
  "expected_last_run"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_last_run"?: "expected_last_run";
}
