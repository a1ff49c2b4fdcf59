// Original file: job.proto

import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "../../conveyor_etl/job/Period.ts";
import type {
  SkippedSlots as _conveyor_etl_job_SkippedSlots,
  SkippedSlots__Output as _conveyor_etl_job_SkippedSlots__Output,
} from "../../conveyor_etl/job/SkippedSlots.ts";
import type {
  RunTable as _conveyor_etl_job_RunTable,
  RunTable__Output as _conveyor_etl_job_RunTable__Output,
} from "../../conveyor_etl/job/RunTable.ts";
import type { Long } from "@grpc/proto-loader";

export interface Run {
  "job_id"?: string;
  /**
   * Counts the runs of its job, from 1.
   */
  "number"?: number;
  /**
   * schedule, after, manual, backfill or replay.
   */
  "trigger"?: string;
  /**
   * waiting, running, succeeded, dead_letters, incorrect, failed, cancelled or skipped.
   */
  "status"?: string;
  /**
   * The slots, period or trigger in words, in the time zone of the job.
   */
  "subject"?: string;
  "slot"?: _google_protobuf_Timestamp | null;
  "period"?: _conveyor_etl_job_Period | null;
  "skipped"?: _conveyor_etl_job_SkippedSlots | null;
  "from_start"?: boolean;
  /**
   * The start of the last attempt.
   */
  "started_at"?: _google_protobuf_Timestamp | null;
  "ended_at"?: _google_protobuf_Timestamp | null;
  /**
   * The duration of the last attempt, so far.
   */
  "duration_ms"?: number | string | Long;
  /**
   * 0 before the first attempt.
   */
  "node_id"?: number | string | Long;
  "attempts"?: number;
  "cancelling"?: boolean;
  /**
   * The records that are finished so far, also those that are not committed yet.
   */
  "finished"?: number | string | Long;
  /**
   * From 0 to 1; not set if the size of the input is unknown.
   */
  "share"?: number | string;
  "delivered"?: number | string | Long;
  "filtered"?: number | string | Long;
  "dead"?: number | string | Long;
  "tables"?: (_conveyor_etl_job_RunTable)[];
  /**
   * A client that may see no records gets it without their values.
   */
  "error"?: string;
  "_share"?: "share";
}

export interface Run__Output {
  "job_id": string;
  /**
   * Counts the runs of its job, from 1.
   */
  "number": number;
  /**
   * schedule, after, manual, backfill or replay.
   */
  "trigger": string;
  /**
   * waiting, running, succeeded, dead_letters, incorrect, failed, cancelled or skipped.
   */
  "status": string;
  /**
   * The slots, period or trigger in words, in the time zone of the job.
   */
  "subject": string;
  "slot": _google_protobuf_Timestamp__Output | null;
  "period": _conveyor_etl_job_Period__Output | null;
  "skipped": _conveyor_etl_job_SkippedSlots__Output | null;
  "from_start": boolean;
  /**
   * The start of the last attempt.
   */
  "started_at": _google_protobuf_Timestamp__Output | null;
  "ended_at": _google_protobuf_Timestamp__Output | null;
  /**
   * The duration of the last attempt, so far.
   */
  "duration_ms": string;
  /**
   * 0 before the first attempt.
   */
  "node_id": string;
  "attempts": number;
  "cancelling": boolean;
  /**
   * The records that are finished so far, also those that are not committed yet.
   */
  "finished": string;
  /**
   * From 0 to 1; not set if the size of the input is unknown.
   */
  "share"?: number;
  "delivered": string;
  "filtered": string;
  "dead": string;
  "tables": (_conveyor_etl_job_RunTable__Output)[];
  /**
   * A client that may see no records gets it without their values.
   */
  "error": string;
  "_share"?: "share";
}
