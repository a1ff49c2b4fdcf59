// Original file: router.proto

export interface PausePipelineResponse {
  "success"?: boolean;
  "error"?: string;
  /**
   * It was paused already.
   */
  "unchanged"?: boolean;
}

export interface PausePipelineResponse__Output {
  "success": boolean;
  "error": string;
  /**
   * It was paused already.
   */
  "unchanged": boolean;
}
