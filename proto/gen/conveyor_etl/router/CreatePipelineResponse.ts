// Original file: router.proto

export interface CreatePipelineResponse {
  "success"?: boolean;
  "pipeline_id"?: string;
  "error"?: string;
  /**
   * With list_obstacles: what is in the way of the mirror, each with its remedy.
   */
  "obstacles"?: (string)[];
}

export interface CreatePipelineResponse__Output {
  "success": boolean;
  "pipeline_id": string;
  "error": string;
  /**
   * With list_obstacles: what is in the way of the mirror, each with its remedy.
   */
  "obstacles": (string)[];
}
