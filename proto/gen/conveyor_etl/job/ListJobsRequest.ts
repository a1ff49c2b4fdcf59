// Original file: job.proto

export interface ListJobsRequest {
  /**
   * If set, only this job.
   */
  "job_id"?: string;
  /**
   * `next` of the previous page.
   */
  "after"?: string;
  /**
   * Up to 1000; 0 for 100.
   */
  "limit"?: number;
  /**
   * Entries of `recent_runs` per job, up to 100.
   */
  "recent_runs"?: number;
}

export interface ListJobsRequest__Output {
  /**
   * If set, only this job.
   */
  "job_id": string;
  /**
   * `next` of the previous page.
   */
  "after": string;
  /**
   * Up to 1000; 0 for 100.
   */
  "limit": number;
  /**
   * Entries of `recent_runs` per job, up to 100.
   */
  "recent_runs": number;
}
