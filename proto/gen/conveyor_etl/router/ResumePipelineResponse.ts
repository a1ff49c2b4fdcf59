// Original file: router.proto

export interface ResumePipelineResponse {
  "success"?: boolean;
  "error"?: string;
  /**
   * It was not paused.
   */
  "unchanged"?: boolean;
}

export interface ResumePipelineResponse__Output {
  "success": boolean;
  "error": string;
  /**
   * It was not paused.
   */
  "unchanged": boolean;
}
