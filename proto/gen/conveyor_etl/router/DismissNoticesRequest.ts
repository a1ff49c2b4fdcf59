// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DismissNoticesRequest {
  "pipeline_id"?: string;
  /**
   * Notices with a higher number stay. Without it, none stays.
   */
  "up_to"?: number | string | Long;
  "_up_to"?: "up_to";
}

export interface DismissNoticesRequest__Output {
  "pipeline_id": string;
  /**
   * Notices with a higher number stay. Without it, none stays.
   */
  "up_to"?: string;
  "_up_to"?: "up_to";
}
