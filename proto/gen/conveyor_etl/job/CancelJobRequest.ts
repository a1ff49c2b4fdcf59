// Original file: job.proto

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
  "_number"?: "number";
}
