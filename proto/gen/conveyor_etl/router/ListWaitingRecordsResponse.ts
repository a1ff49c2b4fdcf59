// Original file: router.proto

import type {
  WaitingRecord as _conveyor_etl_router_WaitingRecord,
  WaitingRecord__Output as _conveyor_etl_router_WaitingRecord__Output,
} from "../../conveyor_etl/router/WaitingRecord.ts";
import type {
  SearchCounts as _conveyor_etl_router_SearchCounts,
  SearchCounts__Output as _conveyor_etl_router_SearchCounts__Output,
} from "../../conveyor_etl/router/SearchCounts.ts";
import type { Long } from "@grpc/proto-loader";

export interface ListWaitingRecordsResponse {
  /**
   * The oldest comes first.
   */
  "records"?: (_conveyor_etl_router_WaitingRecord)[];
  /**
   * Nodes that did not respond; their records are missing.
   */
  "unreachable_nodes"?: (number | string | Long)[];
  /**
   * Set with `where`.
   */
  "counts"?: _conveyor_etl_router_SearchCounts | null;
}

export interface ListWaitingRecordsResponse__Output {
  /**
   * The oldest comes first.
   */
  "records": (_conveyor_etl_router_WaitingRecord__Output)[];
  /**
   * Nodes that did not respond; their records are missing.
   */
  "unreachable_nodes": (string)[];
  /**
   * Set with `where`.
   */
  "counts": _conveyor_etl_router_SearchCounts__Output | null;
}
