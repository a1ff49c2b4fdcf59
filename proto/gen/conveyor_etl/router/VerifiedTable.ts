// Original file: router.proto

import type {
  RowDifference as _conveyor_etl_router_RowDifference,
  RowDifference__Output as _conveyor_etl_router_RowDifference__Output,
} from "../../conveyor_etl/router/RowDifference.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * A table of the source, compared with that of one sink.
 */
export interface VerifiedTable {
  "table"?: string;
  "stage_id"?: string;
  /**
   * In the source.
   */
  "rows"?: number | string | Long;
  /**
   * Rows that differ; 1 for a table without a key.
   */
  "differing"?: number | string | Long;
  "repaired"?: number | string | Long;
  /**
   * Rows that changed during every comparison.
   */
  "unsettled"?: number | string | Long;
  /**
   * Why the table cannot be compared; empty if it can.
   */
  "problem"?: string;
  /**
   * The first 100.
   */
  "differences"?: (_conveyor_etl_router_RowDifference)[];
  /**
   * Columns that transforms change.
   */
  "ignored_columns"?: (string)[];
  /**
   * Columns in which values differ, as far as the first differences show.
   */
  "differing_columns"?: (string)[];
}

/**
 * A table of the source, compared with that of one sink.
 */
export interface VerifiedTable__Output {
  "table": string;
  "stage_id": string;
  /**
   * In the source.
   */
  "rows": string;
  /**
   * Rows that differ; 1 for a table without a key.
   */
  "differing": string;
  "repaired": string;
  /**
   * Rows that changed during every comparison.
   */
  "unsettled": string;
  /**
   * Why the table cannot be compared; empty if it can.
   */
  "problem": string;
  /**
   * The first 100.
   */
  "differences": (_conveyor_etl_router_RowDifference__Output)[];
  /**
   * Columns that transforms change.
   */
  "ignored_columns": (string)[];
  /**
   * Columns in which values differ, as far as the first differences show.
   */
  "differing_columns": (string)[];
}
