// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

/**
 * Limits beyond which a pipeline has a problem. 0 sets no limit.
 */
export interface PipelineAlerts {
  /**
   * Time without a record.
   */
  "silence_ms"?: number | string | Long;
  /**
   * Age of the oldest unfinished record, also in the source.
   */
  "lag_ms"?: number | string | Long;
}

/**
 * Limits beyond which a pipeline has a problem. 0 sets no limit.
 */
export interface PipelineAlerts__Output {
  /**
   * Time without a record.
   */
  "silence_ms": string;
  /**
   * Age of the oldest unfinished record, also in the source.
   */
  "lag_ms": string;
}
