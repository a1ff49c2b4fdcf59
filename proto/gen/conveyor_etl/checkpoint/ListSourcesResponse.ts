// Original file: checkpoint.proto

import type { Long } from "@grpc/proto-loader";

/**
 * Sorted by id.
 */
export interface ListSourcesResponse {
  "source_ids"?: (string)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next"?: string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision"?: number | string | Long;
  /**
   * `name` of the request.
   */
  "name"?: string;
}

/**
 * Sorted by id.
 */
export interface ListSourcesResponse__Output {
  "source_ids": (string)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * Revision of the state that the response reflects.
   */
  "revision": string;
  /**
   * `name` of the request.
   */
  "name": string;
}
