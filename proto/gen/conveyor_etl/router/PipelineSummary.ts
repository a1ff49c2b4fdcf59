// Original file: router.proto

import type {
  Ledger as _conveyor_etl_router_Ledger,
  Ledger__Output as _conveyor_etl_router_Ledger__Output,
} from "../../conveyor_etl/router/Ledger.ts";
import type {
  StageProblem as _conveyor_etl_router_StageProblem,
  StageProblem__Output as _conveyor_etl_router_StageProblem__Output,
} from "../../conveyor_etl/router/StageProblem.ts";
import type {
  Problem as _conveyor_etl_router_Problem,
  Problem__Output as _conveyor_etl_router_Problem__Output,
} from "../../conveyor_etl/router/Problem.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type { Long } from "@grpc/proto-loader";

export interface PipelineSummary {
  "id"?: string;
  "name"?: string;
  "metadata"?: { [key: string]: string };
  "enabled"?: boolean;
  "version"?: number | string | Long;
  /**
   * Whether at least one stage is paused.
   */
  "paused"?: boolean;
  /**
   * Without lists of partitions.
   */
  "ledger"?: _conveyor_etl_router_Ledger | null;
  /**
   * Age of the oldest unfinished record.
   */
  "oldest_waiting_ms"?: number | string | Long;
  /**
   * Dead letters stored on the nodes.
   */
  "records_dead"?: number | string | Long;
  /**
   * The stage that has been blocked the longest.
   */
  "blocked"?: _conveyor_etl_router_StageProblem | null;
  /**
   * The most recent error.
   */
  "last_error"?: _conveyor_etl_router_StageProblem | null;
  /**
   * Absent nodes that may have records of the pipeline, or that it is pinned to.
   */
  "held_by"?: (number | string | Long)[];
  /**
   * Partitions with records that were only on a removed node.
   */
  "lost_partitions"?: number;
  /**
   * Whether `last_error` has no effect any more: no record waits because of it, and none is dead.
   */
  "last_error_is_past"?: boolean;
  /**
   * All sources have read their input to its end, and no record waits.
   */
  "finished"?: boolean;
  /**
   * Notices of input that vanished before it was read.
   */
  "vanished_inputs"?: number | string | Long;
  /**
   * Its part of ListProblems.
   */
  "problems"?: (_conveyor_etl_router_Problem)[];
  /**
   * When its last record was finished. Not set if that is unknown.
   */
  "last_record_at"?: _google_protobuf_Timestamp | null;
  /**
   * Age of the oldest unfinished record, in the buffer or in the source.
   */
  "lag_ms"?: number | string | Long;
}

export interface PipelineSummary__Output {
  "id": string;
  "name": string;
  "metadata": { [key: string]: string };
  "enabled": boolean;
  "version": string;
  /**
   * Whether at least one stage is paused.
   */
  "paused": boolean;
  /**
   * Without lists of partitions.
   */
  "ledger": _conveyor_etl_router_Ledger__Output | null;
  /**
   * Age of the oldest unfinished record.
   */
  "oldest_waiting_ms": string;
  /**
   * Dead letters stored on the nodes.
   */
  "records_dead": string;
  /**
   * The stage that has been blocked the longest.
   */
  "blocked": _conveyor_etl_router_StageProblem__Output | null;
  /**
   * The most recent error.
   */
  "last_error": _conveyor_etl_router_StageProblem__Output | null;
  /**
   * Absent nodes that may have records of the pipeline, or that it is pinned to.
   */
  "held_by": (string)[];
  /**
   * Partitions with records that were only on a removed node.
   */
  "lost_partitions": number;
  /**
   * Whether `last_error` has no effect any more: no record waits because of it, and none is dead.
   */
  "last_error_is_past": boolean;
  /**
   * All sources have read their input to its end, and no record waits.
   */
  "finished": boolean;
  /**
   * Notices of input that vanished before it was read.
   */
  "vanished_inputs": string;
  /**
   * Its part of ListProblems.
   */
  "problems": (_conveyor_etl_router_Problem__Output)[];
  /**
   * When its last record was finished. Not set if that is unknown.
   */
  "last_record_at": _google_protobuf_Timestamp__Output | null;
  /**
   * Age of the oldest unfinished record, in the buffer or in the source.
   */
  "lag_ms": string;
}
