// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface DismissNoticesResponse {
  /**
   * How many were dismissed.
   */
  "notices"?: number | string | Long;
  "lost_partitions"?: number;
}

export interface DismissNoticesResponse__Output {
  /**
   * How many were dismissed.
   */
  "notices": string;
  "lost_partitions": number;
}
