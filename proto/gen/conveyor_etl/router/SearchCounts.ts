// Original file: router.proto

import type { Long } from "@grpc/proto-loader";

export interface SearchCounts {
  /**
   * Records that were read, including those that match or fail.
   */
  "searched"?: number | string | Long;
  /**
   * Records for which the expression cannot be evaluated. They do not match.
   */
  "failed"?: number | string | Long;
  /**
   * Why the first of them failed.
   */
  "first_error"?: string;
  /**
   * Records that a tap, or a search of waiting records, had no time for.
   */
  "unsearched"?: number | string | Long;
}

export interface SearchCounts__Output {
  /**
   * Records that were read, including those that match or fail.
   */
  "searched": string;
  /**
   * Records for which the expression cannot be evaluated. They do not match.
   */
  "failed": string;
  /**
   * Why the first of them failed.
   */
  "first_error": string;
  /**
   * Records that a tap, or a search of waiting records, had no time for.
   */
  "unsearched": string;
}
