// Original file: job.proto

export interface PauseJobRequest {
  "job_id"?: string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  "_expected_version"?: "expected_version";
}

export interface PauseJobRequest__Output {
  "job_id": string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  "_expected_version"?: "expected_version";
}
