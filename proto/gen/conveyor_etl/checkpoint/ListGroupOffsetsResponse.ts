// Original file: checkpoint.proto

import type {
  GroupOffsets as _conveyor_etl_checkpoint_GroupOffsets,
  GroupOffsets__Output as _conveyor_etl_checkpoint_GroupOffsets__Output,
} from "../../conveyor_etl/checkpoint/GroupOffsets.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Sorted by group id.
 */
export interface ListGroupOffsetsResponse {
  "groups"?: (_conveyor_etl_checkpoint_GroupOffsets)[];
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
 * Sorted by group id.
 */
export interface ListGroupOffsetsResponse__Output {
  "groups": (_conveyor_etl_checkpoint_GroupOffsets__Output)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision": string;
}
