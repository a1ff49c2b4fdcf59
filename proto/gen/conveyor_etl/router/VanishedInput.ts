// Original file: router.proto

import type {
  StageProblem as _conveyor_etl_router_StageProblem,
  StageProblem__Output as _conveyor_etl_router_StageProblem__Output,
} from "../../conveyor_etl/router/StageProblem.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Notices of input that vanished before it was read. They stay until they are dismissed.
 */
export interface VanishedInput {
  /**
   * The newest ones, oldest first.
   */
  "notices"?: (_conveyor_etl_router_StageProblem)[];
  /**
   * Older ones, which are only counted.
   */
  "omitted"?: number | string | Long;
  /**
   * Of the newest one. The notices of a pipeline are numbered from 1.
   */
  "last_number"?: number | string | Long;
}

/**
 * Notices of input that vanished before it was read. They stay until they are dismissed.
 */
export interface VanishedInput__Output {
  /**
   * The newest ones, oldest first.
   */
  "notices": (_conveyor_etl_router_StageProblem__Output)[];
  /**
   * Older ones, which are only counted.
   */
  "omitted": string;
  /**
   * Of the newest one. The notices of a pipeline are numbered from 1.
   */
  "last_number": string;
}
