// Original file: raft.proto

import type { Long } from "@grpc/proto-loader";

export interface WorkerIntroduction {
  /**
   * 0 until the cluster has given the worker an id.
   */
  "id"?: number | string | Long;
  /**
   * Shows that the worker has the admin token.
   */
  "proof"?: string;
  /**
   * In an answer: the id is not valid any more.
   */
  "is_removed"?: boolean;
}

export interface WorkerIntroduction__Output {
  /**
   * 0 until the cluster has given the worker an id.
   */
  "id": string;
  /**
   * Shows that the worker has the admin token.
   */
  "proof": string;
  /**
   * In an answer: the id is not valid any more.
   */
  "is_removed": boolean;
}
