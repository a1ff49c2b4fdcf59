// Original file: checkpoint.proto

import type {
  CheckpointInfo as _conveyor_etl_checkpoint_CheckpointInfo,
  CheckpointInfo__Output as _conveyor_etl_checkpoint_CheckpointInfo__Output,
} from "../../conveyor_etl/checkpoint/CheckpointInfo.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Sorted by service id.
 */
export interface ListCheckpointsResponse {
  "checkpoints"?: (_conveyor_etl_checkpoint_CheckpointInfo)[];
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
 * Sorted by service id.
 */
export interface ListCheckpointsResponse__Output {
  "checkpoints": (_conveyor_etl_checkpoint_CheckpointInfo__Output)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision": string;
}
