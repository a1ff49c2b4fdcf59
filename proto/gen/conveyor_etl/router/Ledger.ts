// Original file: router.proto

import type {
  HeldPartition as _conveyor_etl_router_HeldPartition,
  HeldPartition__Output as _conveyor_etl_router_HeldPartition__Output,
} from "../../conveyor_etl/router/HeldPartition.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * Accounts for every accepted record exactly once.
 */
export interface Ledger {
  "accepted"?: number | string | Long;
  /**
   * Finished, and written by a sink.
   */
  "delivered"?: number | string | Long;
  /**
   * Finished without reaching a sink.
   */
  "filtered"?: number | string | Long;
  /**
   * Finished, with a dead letter in at least one branch.
   */
  "dead"?: number | string | Long;
  /**
   * Not finished in every branch.
   */
  "waiting"?: number | string | Long;
  /**
   * Partitions with records that wait for an absent node. One entry per node, up to 5,000 per source and node.
   */
  "held"?: (_conveyor_etl_router_HeldPartition)[];
  /**
   * Partitions with records that were only on a removed node. A source has to send them again.
   */
  "lost"?: (_conveyor_etl_router_HeldPartition)[];
  /**
   * Of `waiting`: replayed dead letters.
   */
  "replays_waiting"?: number | string | Long;
  /**
   * Replayed dead letters that failed again, since the start of each node.
   */
  "replays_failed"?: number | string | Long;
  /**
   * Nodes that did not respond in time. Their waiting records and their replays are not counted.
   */
  "unreachable_nodes"?: (number | string | Long)[];
  /**
   * Of `waiting`: pushed records that no second node has. Always 0 on a single node.
   */
  "on_one_disk"?: number | string | Long;
  /**
   * The only node that may run the pipeline, if it does not respond; else 0.
   */
  "awaited_node"?: number | string | Long;
}

/**
 * Accounts for every accepted record exactly once.
 */
export interface Ledger__Output {
  "accepted": string;
  /**
   * Finished, and written by a sink.
   */
  "delivered": string;
  /**
   * Finished without reaching a sink.
   */
  "filtered": string;
  /**
   * Finished, with a dead letter in at least one branch.
   */
  "dead": string;
  /**
   * Not finished in every branch.
   */
  "waiting": string;
  /**
   * Partitions with records that wait for an absent node. One entry per node, up to 5,000 per source and node.
   */
  "held": (_conveyor_etl_router_HeldPartition__Output)[];
  /**
   * Partitions with records that were only on a removed node. A source has to send them again.
   */
  "lost": (_conveyor_etl_router_HeldPartition__Output)[];
  /**
   * Of `waiting`: replayed dead letters.
   */
  "replays_waiting": string;
  /**
   * Replayed dead letters that failed again, since the start of each node.
   */
  "replays_failed": string;
  /**
   * Nodes that did not respond in time. Their waiting records and their replays are not counted.
   */
  "unreachable_nodes": (string)[];
  /**
   * Of `waiting`: pushed records that no second node has. Always 0 on a single node.
   */
  "on_one_disk": string;
  /**
   * The only node that may run the pipeline, if it does not respond; else 0.
   */
  "awaited_node": string;
}
