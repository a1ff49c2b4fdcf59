// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface UpdatePipelineResponse {
  "success"?: boolean;
  "version"?: number | string | Long;
  "error"?: string;
  /**
   * With list_obstacles: what is in the way of the mirror, each with its remedy.
   */
  "obstacles"?: (string)[];
}

export interface UpdatePipelineResponse__Output {
  "success": boolean;
  "version": string;
  "error": string;
  /**
   * With list_obstacles: what is in the way of the mirror, each with its remedy.
   */
  "obstacles": (string)[];
}
