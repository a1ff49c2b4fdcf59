// Original file: router.proto

import type {
  CutoverStep as _conveyor_etl_router_CutoverStep,
  CutoverStep__Output as _conveyor_etl_router_CutoverStep__Output,
} from "../../conveyor_etl/router/CutoverStep.ts";
import type {
  VerifiedTable as _conveyor_etl_router_VerifiedTable,
  VerifiedTable__Output as _conveyor_etl_router_VerifiedTable__Output,
} from "../../conveyor_etl/router/VerifiedTable.ts";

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
   * Of FinishCutover.
   */
  "tables"?: (_conveyor_etl_router_VerifiedTable)[];
  /**
   * Of FinishCutover: how to free the source.
   */
  "advice"?: string;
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
   * Of FinishCutover.
   */
  "tables": (_conveyor_etl_router_VerifiedTable__Output)[];
  /**
   * Of FinishCutover: how to free the source.
   */
  "advice": string;
}
