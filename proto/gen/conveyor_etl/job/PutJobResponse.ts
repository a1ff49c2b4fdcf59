// Original file: job.proto

export interface PutJobResponse {
  /**
   * False if the job has this config already.
   */
  "changed"?: boolean;
  "version"?: number;
}

export interface PutJobResponse__Output {
  /**
   * False if the job has this config already.
   */
  "changed": boolean;
  "version": number;
}
