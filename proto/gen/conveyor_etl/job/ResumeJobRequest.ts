// Original file: job.proto

import type { Long } from "@grpc/proto-loader";

export interface ResumeJobRequest {
  "job_id"?: string;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: number | string | Long;
  "_expected_revision"?: "expected_revision";
}

export interface ResumeJobRequest__Output {
  "job_id": string;
  /**
   * Fails with ABORTED if the job has another `revision`.
   */
  "expected_revision"?: string;
  "_expected_revision"?: "expected_revision";
}
