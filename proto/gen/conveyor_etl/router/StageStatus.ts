// Original file: router.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type {
  PartitionLag as _conveyor_etl_router_PartitionLag,
  PartitionLag__Output as _conveyor_etl_router_PartitionLag__Output,
} from "../../conveyor_etl/router/PartitionLag.ts";
import type {
  LogLag as _conveyor_etl_router_LogLag,
  LogLag__Output as _conveyor_etl_router_LogLag__Output,
} from "../../conveyor_etl/router/LogLag.ts";
import type { Long } from "@grpc/proto-loader";

export interface StageStatus {
  "records_processed"?: number | string | Long;
  /**
   * Records that are queued or in delivery.
   */
  "records_buffered"?: number | string | Long;
  "errors"?: number | string | Long;
  "avg_latency_ms"?: number | string;
  /**
   * Records in delivery.
   */
  "records_in_flight"?: number | string | Long;
  /**
   * Dead letters stored on the nodes.
   */
  "records_dead"?: number | string | Long;
  /**
   * Age of the oldest queued record.
   */
  "oldest_buffered_ms"?: number | string | Long;
  /**
   * The most recent error.
   */
  "last_error"?: string;
  "last_error_at"?: _google_protobuf_Timestamp | null;
  /**
   * Why the stage processes no records: `paused`, or the unreachable service and its error. Empty
   * if it is not blocked.
   */
  "blocked_by"?: string;
  "blocked_since"?: _google_protobuf_Timestamp | null;
  /**
   * Records sent to each next stage, by stage id.
   */
  "records_sent"?: { [key: string]: number | string | Long };
  /**
   * Healthy services that the stage selects.
   */
  "healthy_instances"?: number;
  /**
   * Why the results of a built-in step may not be what is expected.
   */
  "warnings"?: (string)[];
  /**
   * Records that a built-in source could not read any more; `warnings` has the reason.
   */
  "records_skipped"?: number | string | Long;
  /**
   * Whether `last_error` has no effect any more: no record waits because of it, and none is dead.
   */
  "last_error_is_past"?: boolean;
  /**
   * A built-in source whose files are not followed has read them to their end.
   */
  "finished"?: boolean;
  /**
   * Of the partitions of a `kafka` source that are being read.
   */
  "lag"?: (_conveyor_etl_router_PartitionLag)[];
  /**
   * WAL that PostgreSQL keeps for the slot of a `postgres_changes` source; 0 if it is not known.
   */
  "retained_bytes"?: number | string | Long;
  /**
   * Of a source of changes; absent while it does not run.
   */
  "log_lag"?: _conveyor_etl_router_LogLag | null;
  /**
   * Records whose key was in the cache of a `lookup`, and records whose key it had to ask for.
   */
  "cache_hits"?: number | string | Long;
  "cache_misses"?: number | string | Long;
}

export interface StageStatus__Output {
  "records_processed": string;
  /**
   * Records that are queued or in delivery.
   */
  "records_buffered": string;
  "errors": string;
  "avg_latency_ms": number;
  /**
   * Records in delivery.
   */
  "records_in_flight": string;
  /**
   * Dead letters stored on the nodes.
   */
  "records_dead": string;
  /**
   * Age of the oldest queued record.
   */
  "oldest_buffered_ms": string;
  /**
   * The most recent error.
   */
  "last_error": string;
  "last_error_at": _google_protobuf_Timestamp__Output | null;
  /**
   * Why the stage processes no records: `paused`, or the unreachable service and its error. Empty
   * if it is not blocked.
   */
  "blocked_by": string;
  "blocked_since": _google_protobuf_Timestamp__Output | null;
  /**
   * Records sent to each next stage, by stage id.
   */
  "records_sent": { [key: string]: string };
  /**
   * Healthy services that the stage selects.
   */
  "healthy_instances": number;
  /**
   * Why the results of a built-in step may not be what is expected.
   */
  "warnings": (string)[];
  /**
   * Records that a built-in source could not read any more; `warnings` has the reason.
   */
  "records_skipped": string;
  /**
   * Whether `last_error` has no effect any more: no record waits because of it, and none is dead.
   */
  "last_error_is_past": boolean;
  /**
   * A built-in source whose files are not followed has read them to their end.
   */
  "finished": boolean;
  /**
   * Of the partitions of a `kafka` source that are being read.
   */
  "lag": (_conveyor_etl_router_PartitionLag__Output)[];
  /**
   * WAL that PostgreSQL keeps for the slot of a `postgres_changes` source; 0 if it is not known.
   */
  "retained_bytes": string;
  /**
   * Of a source of changes; absent while it does not run.
   */
  "log_lag": _conveyor_etl_router_LogLag__Output | null;
  /**
   * Records whose key was in the cache of a `lookup`, and records whose key it had to ask for.
   */
  "cache_hits": string;
  "cache_misses": string;
}
