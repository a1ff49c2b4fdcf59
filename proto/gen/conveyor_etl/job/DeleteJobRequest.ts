// Original file: job.proto

export interface DeleteJobRequest {
  "job_id"?: string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  /**
   * Fails with ABORTED if the job has more dead letters.
   */
  "expected_dead_letters"?: number;
  "_expected_version"?: "expected_version";
  "_expected_dead_letters"?: "expected_dead_letters";
}

export interface DeleteJobRequest__Output {
  "job_id": string;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  /**
   * Fails with ABORTED if the job has more dead letters.
   */
  "expected_dead_letters"?: number;
  "_expected_version"?: "expected_version";
  "_expected_dead_letters"?: "expected_dead_letters";
}
