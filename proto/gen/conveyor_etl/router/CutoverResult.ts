// Original file: router.proto

import type {
  CutoverStep as _conveyor_etl_router_CutoverStep,
  CutoverStep__Output as _conveyor_etl_router_CutoverStep__Output,
} from "../../conveyor_etl/router/CutoverStep.ts";
import type {
  VerifiedTable as _conveyor_etl_router_VerifiedTable,
  VerifiedTable__Output as _conveyor_etl_router_VerifiedTable__Output,
} from "../../conveyor_etl/router/VerifiedTable.ts";
import type {
  CutoverMissing as _conveyor_etl_router_CutoverMissing,
  CutoverMissing__Output as _conveyor_etl_router_CutoverMissing__Output,
} from "../../conveyor_etl/router/CutoverMissing.ts";

export interface CutoverResult {
  /**
   * Why it has stopped, each with its remedy. Empty on success.
   */
  "problems"?: (string)[];
  /**
   * What the target still lacks.
   */
  "steps"?: (_conveyor_etl_router_CutoverStep)[];
  /**
   * What the source has and the target does not get.
   */
  "left_out"?: (string)[];
  /**
   * What behaves differently in the target, such as a collation.
   */
  "differences"?: (string)[];
  /**
   * Of PrepareCutover and FinishCutover. Their rows are those that were compared.
   */
  "tables"?: (_conveyor_etl_router_VerifiedTable)[];
  /**
   * Of FinishCutover: how to free the source.
   */
  "advice"?: string;
  /**
   * The part of left_out that can break an application, the worst first.
   */
  "missing"?: (_conveyor_etl_router_CutoverMissing)[];
  /**
   * The topic of each of the differences, such as "collations".
   */
  "difference_topics"?: (string)[];
  /**
   * Where the target's schema comes from: "source" (both are PostgreSQL), "own" (the user has created all tables),
   * "translated" (from MySQL), or "unknown".
   */
  "schema_origin"?: string;
  /**
   * Warnings, and failures that have not stopped it.
   */
  "notes"?: (string)[];
  /**
   * "all" rows were compared, or the "changes" since PrepareCutover. Empty if none were.
   */
  "compared"?: string;
  /**
   * With "changes": the tables of which all rows were compared nevertheless.
   */
  "whole_tables"?: (string)[];
  /**
   * The request had keep_schema, and the node knows it.
   */
  "keeps_schema"?: boolean;
}

export interface CutoverResult__Output {
  /**
   * Why it has stopped, each with its remedy. Empty on success.
   */
  "problems": (string)[];
  /**
   * What the target still lacks.
   */
  "steps": (_conveyor_etl_router_CutoverStep__Output)[];
  /**
   * What the source has and the target does not get.
   */
  "left_out": (string)[];
  /**
   * What behaves differently in the target, such as a collation.
   */
  "differences": (string)[];
  /**
   * Of PrepareCutover and FinishCutover. Their rows are those that were compared.
   */
  "tables": (_conveyor_etl_router_VerifiedTable__Output)[];
  /**
   * Of FinishCutover: how to free the source.
   */
  "advice": string;
  /**
   * The part of left_out that can break an application, the worst first.
   */
  "missing": (_conveyor_etl_router_CutoverMissing__Output)[];
  /**
   * The topic of each of the differences, such as "collations".
   */
  "difference_topics": (string)[];
  /**
   * Where the target's schema comes from: "source" (both are PostgreSQL), "own" (the user has created all tables),
   * "translated" (from MySQL), or "unknown".
   */
  "schema_origin": string;
  /**
   * Warnings, and failures that have not stopped it.
   */
  "notes": (string)[];
  /**
   * "all" rows were compared, or the "changes" since PrepareCutover. Empty if none were.
   */
  "compared": string;
  /**
   * With "changes": the tables of which all rows were compared nevertheless.
   */
  "whole_tables": (string)[];
  /**
   * The request had keep_schema, and the node knows it.
   */
  "keeps_schema": boolean;
}
