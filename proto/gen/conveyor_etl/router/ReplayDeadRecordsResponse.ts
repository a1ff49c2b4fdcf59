// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface ReplayDeadRecordsResponse {
  "replayed"?: number | string | Long;
  /**
   * Set if there are more, because of `limit` or because the pipeline is full. Those that fail again
   * meanwhile don't count. With `limit`, it is also set after a long search for ids that is not finished.
   */
  "next"?: string;
  /**
   * Nodes that did not respond; their dead letters stay.
   */
  "unreachable_nodes"?: (number | string | Long)[];
}

export interface ReplayDeadRecordsResponse__Output {
  "replayed": string;
  /**
   * Set if there are more, because of `limit` or because the pipeline is full. Those that fail again
   * meanwhile don't count. With `limit`, it is also set after a long search for ids that is not finished.
   */
  "next": string;
  /**
   * Nodes that did not respond; their dead letters stay.
   */
  "unreachable_nodes": (string)[];
}
