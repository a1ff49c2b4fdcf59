// Original file: job.proto

import type {
  Schedule as _conveyor_etl_job_Schedule,
  Schedule__Output as _conveyor_etl_job_Schedule__Output,
} from "../../conveyor_etl/job/Schedule.ts";
import type {
  Upstream as _conveyor_etl_job_Upstream,
  Upstream__Output as _conveyor_etl_job_Upstream__Output,
} from "../../conveyor_etl/job/Upstream.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "../../google/protobuf/Timestamp.ts";
import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "../../conveyor_etl/job/Period.ts";
import type {
  Run as _conveyor_etl_job_Run,
  Run__Output as _conveyor_etl_job_Run__Output,
} from "../../conveyor_etl/job/Run.ts";
import type {
  RunMark as _conveyor_etl_job_RunMark,
  RunMark__Output as _conveyor_etl_job_RunMark__Output,
} from "../../conveyor_etl/job/RunMark.ts";
import type { Long } from "@grpc/proto-loader";

export interface JobStatus {
  "job_id"?: string;
  /**
   * Counts the changes of the config, from 1.
   */
  "version"?: number;
  "enabled"?: boolean;
  "paused"?: boolean;
  "schedule"?: _conveyor_etl_job_Schedule | null;
  "after"?: (_conveyor_etl_job_Upstream)[];
  "continues"?: boolean;
  "uses_period"?: boolean;
  /**
   * Not set without a schedule, and during a pause.
   */
  "next_slot"?: _google_protobuf_Timestamp | null;
  /**
   * What keeps a due run from starting; empty if nothing does.
   */
  "waits_for"?: string;
  /**
   * The periods of a backfill that have not finished.
   */
  "backfill"?: _conveyor_etl_job_Period | null;
  /**
   * The run that is waiting or running, or else the last one; without its tables.
   */
  "last_run"?: _conveyor_etl_job_Run | null;
  "dead_letters"?: number;
  /**
   * The oldest first.
   */
  "recent_runs"?: (_conveyor_etl_job_RunMark)[];
  /**
   * The dead letters whose replay is requested and has not ended.
   */
  "replays_waiting"?: number;
  /**
   * Rises with the version. Unlike that, it does not start again if the job is deleted and created.
   */
  "revision"?: number | string | Long;
}

export interface JobStatus__Output {
  "job_id": string;
  /**
   * Counts the changes of the config, from 1.
   */
  "version": number;
  "enabled": boolean;
  "paused": boolean;
  "schedule": _conveyor_etl_job_Schedule__Output | null;
  "after": (_conveyor_etl_job_Upstream__Output)[];
  "continues": boolean;
  "uses_period": boolean;
  /**
   * Not set without a schedule, and during a pause.
   */
  "next_slot": _google_protobuf_Timestamp__Output | null;
  /**
   * What keeps a due run from starting; empty if nothing does.
   */
  "waits_for": string;
  /**
   * The periods of a backfill that have not finished.
   */
  "backfill": _conveyor_etl_job_Period__Output | null;
  /**
   * The run that is waiting or running, or else the last one; without its tables.
   */
  "last_run": _conveyor_etl_job_Run__Output | null;
  "dead_letters": number;
  /**
   * The oldest first.
   */
  "recent_runs": (_conveyor_etl_job_RunMark__Output)[];
  /**
   * The dead letters whose replay is requested and has not ended.
   */
  "replays_waiting": number;
  /**
   * Rises with the version. Unlike that, it does not start again if the job is deleted and created.
   */
  "revision": string;
}
