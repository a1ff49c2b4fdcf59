// Original file: router.proto

import type {
  CutoverResult as _conveyor_etl_router_CutoverResult,
  CutoverResult__Output as _conveyor_etl_router_CutoverResult__Output,
} from "../../conveyor_etl/router/CutoverResult.ts";

/**
 * The last event has the result, and the others have progress. A result with problems is followed by
 * the status FAILED_PRECONDITION.
 */
export interface CutoverEvent {
  "progress"?: string;
  "result"?: _conveyor_etl_router_CutoverResult | null;
}

/**
 * The last event has the result, and the others have progress. A result with problems is followed by
 * the status FAILED_PRECONDITION.
 */
export interface CutoverEvent__Output {
  "progress": string;
  "result": _conveyor_etl_router_CutoverResult__Output | null;
}
