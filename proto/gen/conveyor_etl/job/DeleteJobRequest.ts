// Original file: job.proto

import type { Long } from "@grpc/proto-loader";

export interface DeleteJobRequest {
  "job_id"?: string;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: number | string | Long;
  /**
   * Fails with ABORTED if the job has more dead letters.
   */
  "expected_dead_letters"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_dead_letters"?: "expected_dead_letters";
}

export interface DeleteJobRequest__Output {
  "job_id": string;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: string;
  /**
   * Fails with ABORTED if the job has more dead letters.
   */
  "expected_dead_letters"?: number;
  "_expected_revision"?: "expected_revision";
  "_expected_dead_letters"?: "expected_dead_letters";
}
