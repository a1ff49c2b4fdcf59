// Original file: router.proto

import type {
  NodeRole as _conveyor_etl_router_NodeRole,
  NodeRole__Output as _conveyor_etl_router_NodeRole__Output,
} from "../../conveyor_etl/router/NodeRole.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface NodeStatus {
  "node_id"?: number | string | Long;
  /**
   * Raft address.
   */
  "address"?: string;
  "role"?: _conveyor_etl_router_NodeRole;
  "healthy"?: boolean;
  /**
   * Highest log index known to be stored on the node. Only the leader knows it for all nodes.
   */
  "match_index"?: number | string | Long;
  "last_contact"?: _google_protobuf_Timestamp | null;
  /**
   * What follows is not set for a node that does not respond.
   */
  "version"?: string;
  /**
   * Source partitions whose records the node accepts and delivers.
   */
  "partitions_owned"?: number;
  /**
   * Memory of the process.
   */
  "memory_bytes"?: number | string | Long;
  /**
   * Of the file system with the data directory.
   */
  "disk_free_bytes"?: number | string | Long;
  "disk_total_bytes"?: number | string | Long;
  /**
   * URL of the web page and the HTTP API. Empty if they have no address that other hosts can use.
   */
  "http_url"?: string;
  /**
   * Dead letters that the node stores.
   */
  "dead_letters"?: number | string | Long;
  /**
   * The node's share of the work: its partitions, without those that have ended or are disabled.
   */
  "partitions_active"?: number;
  /**
   * The part of the last 20 seconds in which the node's main thread was busy, from 0 to 1.
   */
  "load"?: number | string;
  /**
   * The node runs pipelines, but never votes; its role is LEARNER. Also set if it does not respond.
   */
  "is_worker"?: boolean;
  "_partitions_active"?: "partitions_active";
  "_load"?: "load";
}

export interface NodeStatus__Output {
  "node_id": string;
  /**
   * Raft address.
   */
  "address": string;
  "role": _conveyor_etl_router_NodeRole__Output;
  "healthy": boolean;
  /**
   * Highest log index known to be stored on the node. Only the leader knows it for all nodes.
   */
  "match_index": string;
  "last_contact": _google_protobuf_Timestamp__Output | null;
  /**
   * What follows is not set for a node that does not respond.
   */
  "version": string;
  /**
   * Source partitions whose records the node accepts and delivers.
   */
  "partitions_owned": number;
  /**
   * Memory of the process.
   */
  "memory_bytes": string;
  /**
   * Of the file system with the data directory.
   */
  "disk_free_bytes": string;
  "disk_total_bytes": string;
  /**
   * URL of the web page and the HTTP API. Empty if they have no address that other hosts can use.
   */
  "http_url": string;
  /**
   * Dead letters that the node stores.
   */
  "dead_letters": string;
  /**
   * The node's share of the work: its partitions, without those that have ended or are disabled.
   */
  "partitions_active"?: number;
  /**
   * The part of the last 20 seconds in which the node's main thread was busy, from 0 to 1.
   */
  "load"?: number;
  /**
   * The node runs pipelines, but never votes; its role is LEARNER. Also set if it does not respond.
   */
  "is_worker": boolean;
  "_partitions_active"?: "partitions_active";
  "_load"?: "load";
}
