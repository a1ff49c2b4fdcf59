// Original file: router.proto

import type {
  Problem as _conveyor_etl_router_Problem,
  Problem__Output as _conveyor_etl_router_Problem__Output,
} from "../../conveyor_etl/router/Problem.ts";

export interface ListProblemsResponse {
  /**
   * Grouped by code, the worst effect first.
   */
  "problems"?: (_conveyor_etl_router_Problem)[];
}

export interface ListProblemsResponse__Output {
  /**
   * Grouped by code, the worst effect first.
   */
  "problems": (_conveyor_etl_router_Problem__Output)[];
}
