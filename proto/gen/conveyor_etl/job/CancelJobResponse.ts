// Original file: job.proto

export interface CancelJobResponse {
  /**
   * The cancelled run; 0 if only a backfill was cancelled.
   */
  "number"?: number;
  /**
   * Whether its process has yet to end.
   */
  "cancelling"?: boolean;
  "had_backfill"?: boolean;
}

export interface CancelJobResponse__Output {
  /**
   * The cancelled run; 0 if only a backfill was cancelled.
   */
  "number": number;
  /**
   * Whether its process has yet to end.
   */
  "cancelling": boolean;
  "had_backfill": boolean;
}
