// Original file: job.proto

export interface DeleteJobRequest {
  "job_id"?: string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  "_expected_version"?: "expected_version";
}

export interface DeleteJobRequest__Output {
  "job_id": string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  "_expected_version"?: "expected_version";
}
