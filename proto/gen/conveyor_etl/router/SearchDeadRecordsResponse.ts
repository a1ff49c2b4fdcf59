// Original file: router.proto

import type {
  DeadRecord as _conveyor_etl_router_DeadRecord,
  DeadRecord__Output as _conveyor_etl_router_DeadRecord__Output,
} from "../../conveyor_etl/router/DeadRecord.ts";
import type {
  SearchCounts as _conveyor_etl_router_SearchCounts,
  SearchCounts__Output as _conveyor_etl_router_SearchCounts__Output,
} from "../../conveyor_etl/router/SearchCounts.ts";
import type { Long } from "@grpc/proto-loader";

export interface SearchDeadRecordsResponse {
  /**
   * The matches; only from SearchDeadRecords.
   */
  "records"?: (_conveyor_etl_router_DeadRecord)[];
  /**
   * Pass it as `after` to continue, also if nothing has matched. Empty at the end.
   */
  "next"?: string;
  /**
   * Dead letters that this call has listed, replayed or discarded.
   */
  "matched"?: number | string | Long;
  "counts"?: _conveyor_etl_router_SearchCounts | null;
  /**
   * Nodes that did not respond. Their dead letters are searched as far as there are copies, and stay.
   */
  "unreachable_nodes"?: (number | string | Long)[];
  /**
   * Names the dead letters that were counted; only in the last response to `count_only`.
   */
  "mark"?: string;
}

export interface SearchDeadRecordsResponse__Output {
  /**
   * The matches; only from SearchDeadRecords.
   */
  "records": (_conveyor_etl_router_DeadRecord__Output)[];
  /**
   * Pass it as `after` to continue, also if nothing has matched. Empty at the end.
   */
  "next": string;
  /**
   * Dead letters that this call has listed, replayed or discarded.
   */
  "matched": string;
  "counts": _conveyor_etl_router_SearchCounts__Output | null;
  /**
   * Nodes that did not respond. Their dead letters are searched as far as there are copies, and stay.
   */
  "unreachable_nodes": (string)[];
  /**
   * Names the dead letters that were counted; only in the last response to `count_only`.
   */
  "mark": string;
}
