// Original file: router.proto

import type {
  NodeStatus as _conveyor_etl_router_NodeStatus,
  NodeStatus__Output as _conveyor_etl_router_NodeStatus__Output,
} from "../../conveyor_etl/router/NodeStatus.ts";
import type {
  ClusterHealth as _conveyor_etl_router_ClusterHealth,
  ClusterHealth__Output as _conveyor_etl_router_ClusterHealth__Output,
} from "../../conveyor_etl/router/ClusterHealth.ts";
import type {
  HeldPartition as _conveyor_etl_router_HeldPartition,
  HeldPartition__Output as _conveyor_etl_router_HeldPartition__Output,
} from "../../conveyor_etl/router/HeldPartition.ts";
import type { Long } from "@grpc/proto-loader";

export interface GetClusterStatusResponse {
  "node_id"?: number | string | Long;
  /**
   * 0 without a leader.
   */
  "leader_id"?: number | string | Long;
  "term"?: number | string | Long;
  "commit_index"?: number | string | Long;
  "applied_index"?: number | string | Long;
  "nodes"?: (_conveyor_etl_router_NodeStatus)[];
  "health"?: _conveyor_etl_router_ClusterHealth;
  /**
   * Version of the whole state: the index of the last applied log entry.
   */
  "revision"?: number | string | Long;
  /**
   * Version of the called node.
   */
  "version"?: string;
  "cluster_id"?: string;
  /**
   * Raised by the leader after an upgrade, once all nodes support more. Older versions then do not start.
   */
  "feature_version"?: number;
  /**
   * What an operator should know about the called node, such as open access. ListProblems has more.
   */
  "warnings"?: (string)[];
  /**
   * Partitions with records that wait for an absent node; the first 1,000. One entry per node.
   */
  "held"?: (_conveyor_etl_router_HeldPartition)[];
  /**
   * An id for a new node: above those of all members and removed nodes.
   */
  "next_node_id"?: number | string | Long;
  /**
   * Everyone who can reach a port of the called node has full access (--insecure).
   */
  "is_insecure"?: boolean;
}

export interface GetClusterStatusResponse__Output {
  "node_id": string;
  /**
   * 0 without a leader.
   */
  "leader_id": string;
  "term": string;
  "commit_index": string;
  "applied_index": string;
  "nodes": (_conveyor_etl_router_NodeStatus__Output)[];
  "health": _conveyor_etl_router_ClusterHealth__Output;
  /**
   * Version of the whole state: the index of the last applied log entry.
   */
  "revision": string;
  /**
   * Version of the called node.
   */
  "version": string;
  "cluster_id": string;
  /**
   * Raised by the leader after an upgrade, once all nodes support more. Older versions then do not start.
   */
  "feature_version": number;
  /**
   * What an operator should know about the called node, such as open access. ListProblems has more.
   */
  "warnings": (string)[];
  /**
   * Partitions with records that wait for an absent node; the first 1,000. One entry per node.
   */
  "held": (_conveyor_etl_router_HeldPartition__Output)[];
  /**
   * An id for a new node: above those of all members and removed nodes.
   */
  "next_node_id": string;
  /**
   * Everyone who can reach a port of the called node has full access (--insecure).
   */
  "is_insecure": boolean;
}
