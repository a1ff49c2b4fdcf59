// Original file: router.proto

import type {
  DeadRecord as _conveyor_etl_router_DeadRecord,
  DeadRecord__Output as _conveyor_etl_router_DeadRecord__Output,
} from "../../conveyor_etl/router/DeadRecord.ts";
import type { Long } from "@grpc/proto-loader";

export interface ListDeadRecordsResponse {
  "records"?: (_conveyor_etl_router_DeadRecord)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next"?: string;
  /**
   * Nodes that did not respond; their dead letters are missing.
   */
  "unreachable_nodes"?: (number | string | Long)[];
  /**
   * The client may see no payload, so each record has only its id, file and line.
   */
  "payloads_hidden"?: boolean;
}

export interface ListDeadRecordsResponse__Output {
  "records": (_conveyor_etl_router_DeadRecord__Output)[];
  /**
   * Pass it as `after` to get the next page. Empty on the last page.
   */
  "next": string;
  /**
   * Nodes that did not respond; their dead letters are missing.
   */
  "unreachable_nodes": (string)[];
  /**
   * The client may see no payload, so each record has only its id, file and line.
   */
  "payloads_hidden": boolean;
}
