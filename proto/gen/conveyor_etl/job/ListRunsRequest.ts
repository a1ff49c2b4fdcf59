// Original file: job.proto

export interface ListRunsRequest {
  /**
   * If empty, the runs of all jobs.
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
}

export interface ListRunsRequest__Output {
  /**
   * If empty, the runs of all jobs.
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
}
