// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DismissNoticesRequest {
  "pipeline_id"?: string;
  /**
   * Notices with a higher number stay. Without it, none stays.
   */
  "up_to"?: number | string | Long;
  /**
   * Fails with ABORTED if the pipeline has more problems with the effect `loss`.
   */
  "expected_losses"?: number;
  "_up_to"?: "up_to";
  "_expected_losses"?: "expected_losses";
}

export interface DismissNoticesRequest__Output {
  "pipeline_id": string;
  /**
   * Notices with a higher number stay. Without it, none stays.
   */
  "up_to"?: string;
  /**
   * Fails with ABORTED if the pipeline has more problems with the effect `loss`.
   */
  "expected_losses"?: number;
  "_up_to"?: "up_to";
  "_expected_losses"?: "expected_losses";
}
