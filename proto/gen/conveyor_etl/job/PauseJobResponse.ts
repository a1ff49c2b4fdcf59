// Original file: job.proto

export interface PauseJobResponse {
  /**
   * False if it was paused already.
   */
  "changed"?: boolean;
}

export interface PauseJobResponse__Output {
  /**
   * False if it was paused already.
   */
  "changed": boolean;
}
