// Original file: job.proto

export interface ResumeJobResponse {
  /**
   * False if it was not paused.
   */
  "changed"?: boolean;
}

export interface ResumeJobResponse__Output {
  /**
   * False if it was not paused.
   */
  "changed": boolean;
}
