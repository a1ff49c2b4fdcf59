// Original file: raft.proto

import type {
  Cluster as _conveyor_etl_raft_Cluster,
  Cluster__Output as _conveyor_etl_raft_Cluster__Output,
} from "../../conveyor_etl/raft/Cluster.ts";
import type {
  WorkerIntroduction as _conveyor_etl_raft_WorkerIntroduction,
  WorkerIntroduction__Output as _conveyor_etl_raft_WorkerIntroduction__Output,
} from "../../conveyor_etl/raft/WorkerIntroduction.ts";
import type { Long } from "@grpc/proto-loader";

export interface Introduction {
  "node_id"?: number | string | Long;
  "address"?: string;
  "incarnation"?: string;
  /**
   * Raft addresses of all members from the settings, sorted.
   */
  "addresses"?: (string)[];
  /**
   * Digest of the membership to which the node has agreed. It is stored on disk.
   */
  "agreed"?: string;
  /**
   * Set if the node is already a member of a cluster.
   */
  "cluster"?: _conveyor_etl_raft_Cluster | null;
  /**
   * Set by a worker, and in the answer to one.
   */
  "worker"?: _conveyor_etl_raft_WorkerIntroduction | null;
  "_agreed"?: "agreed";
}

export interface Introduction__Output {
  "node_id": string;
  "address": string;
  "incarnation": string;
  /**
   * Raft addresses of all members from the settings, sorted.
   */
  "addresses": (string)[];
  /**
   * Digest of the membership to which the node has agreed. It is stored on disk.
   */
  "agreed"?: string;
  /**
   * Set if the node is already a member of a cluster.
   */
  "cluster": _conveyor_etl_raft_Cluster__Output | null;
  /**
   * Set by a worker, and in the answer to one.
   */
  "worker": _conveyor_etl_raft_WorkerIntroduction__Output | null;
  "_agreed"?: "agreed";
}
