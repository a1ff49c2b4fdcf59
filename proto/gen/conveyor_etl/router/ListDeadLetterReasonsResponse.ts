// Original file: router.proto

import type {
  DeadLetterReason as _conveyor_etl_router_DeadLetterReason,
  DeadLetterReason__Output as _conveyor_etl_router_DeadLetterReason__Output,
} from "../../conveyor_etl/router/DeadLetterReason.ts";
import type { Long } from "@grpc/proto-loader";

export interface ListDeadLetterReasonsResponse {
  /**
   * By stage; the most frequent reason comes first.
   */
  "reasons"?: (_conveyor_etl_router_DeadLetterReason)[];
  /**
   * There are more dead letters than the nodes have read; the others have an empty reason.
   */
  "incomplete"?: boolean;
  /**
   * Nodes that did not respond; their dead letters are not counted.
   */
  "unreachable_nodes"?: (number | string | Long)[];
}

export interface ListDeadLetterReasonsResponse__Output {
  /**
   * By stage; the most frequent reason comes first.
   */
  "reasons": (_conveyor_etl_router_DeadLetterReason__Output)[];
  /**
   * There are more dead letters than the nodes have read; the others have an empty reason.
   */
  "incomplete": boolean;
  /**
   * Nodes that did not respond; their dead letters are not counted.
   */
  "unreachable_nodes": (string)[];
}
