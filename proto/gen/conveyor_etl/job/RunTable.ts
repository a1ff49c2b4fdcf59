// Original file: job.proto

import type { Long } from "@grpc/proto-loader";

/**
 * What a run has done to one table, or with one file.
 */
export interface RunTable {
  "name"?: string;
  "action"?: string;
  "rows"?: number | string | Long;
  "dead"?: number | string | Long;
  /**
   * Where the next run continues; empty without a cursor.
   */
  "cursor"?: string;
}

/**
 * What a run has done to one table, or with one file.
 */
export interface RunTable__Output {
  "name": string;
  "action": string;
  "rows": string;
  "dead": string;
  /**
   * Where the next run continues; empty without a cursor.
   */
  "cursor": string;
}
