// Original file: job.proto

export interface RunJobRequest {
  "job_id"?: string;
  /**
   * Forgets where the last run ended.
   */
  "from_start"?: boolean;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  /**
   * Fails with ABORTED if the last run has another number; 0 if there must be none.
   */
  "expected_last_run"?: number;
  "_expected_version"?: "expected_version";
  "_expected_last_run"?: "expected_last_run";
}

export interface RunJobRequest__Output {
  "job_id": string;
  /**
   * Forgets where the last run ended.
   */
  "from_start": boolean;
  /**
   * Fails with ABORTED if the job has another version.
   */
  "expected_version"?: number;
  /**
   * Fails with ABORTED if the last run has another number; 0 if there must be none.
   */
  "expected_last_run"?: number;
  "_expected_version"?: "expected_version";
  "_expected_last_run"?: "expected_last_run";
}
