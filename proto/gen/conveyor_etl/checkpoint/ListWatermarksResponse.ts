// Original file: checkpoint.proto

import type {
  GetWatermarkResponse as _conveyor_etl_checkpoint_GetWatermarkResponse,
  GetWatermarkResponse__Output as _conveyor_etl_checkpoint_GetWatermarkResponse__Output,
} from "../../conveyor_etl/checkpoint/GetWatermarkResponse.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Sorted by source id.
 */
export interface ListWatermarksResponse {
  "sources"?: (_conveyor_etl_checkpoint_GetWatermarkResponse)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next"?: string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision"?: number | string | Long;
}

/**
 * Sorted by source id.
 */
export interface ListWatermarksResponse__Output {
  "sources": (_conveyor_etl_checkpoint_GetWatermarkResponse__Output)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision": string;
}
