// Original file: job.proto

import type {
  Schedule as _conveyor_etl_job_Schedule,
  Schedule__Output as _conveyor_etl_job_Schedule__Output,
} from "../../conveyor_etl/job/Schedule.ts";
import type {
  Upstream as _conveyor_etl_job_Upstream,
  Upstream__Output as _conveyor_etl_job_Upstream__Output,
} from "../../conveyor_etl/job/Upstream.ts";
import type { Long } from "@grpc/proto-loader";

/**
 * A field that is not set has the default of the manifest.
 */
export interface JobSettings {
  "schedule"?: _conveyor_etl_job_Schedule | null;
  "after"?: (_conveyor_etl_job_Upstream)[];
  "retries"?: number;
  "backoff_ms"?: number | string | Long;
  "timeout_ms"?: number | string | Long;
  "memory_bytes"?: number | string | Long;
  /**
   * Time after a slot by which its run must have ended; 0 for no limit.
   */
  "late_ms"?: number | string | Long;
  /**
   * Whether a run continues where the last one ended. By default the steps decide.
   */
  "continues"?: boolean;
  "_retries"?: "retries";
  "_backoff_ms"?: "backoff_ms";
  "_timeout_ms"?: "timeout_ms";
  "_memory_bytes"?: "memory_bytes";
  "_continues"?: "continues";
}

/**
 * A field that is not set has the default of the manifest.
 */
export interface JobSettings__Output {
  "schedule": _conveyor_etl_job_Schedule__Output | null;
  "after": (_conveyor_etl_job_Upstream__Output)[];
  "retries"?: number;
  "backoff_ms"?: string;
  "timeout_ms"?: string;
  "memory_bytes"?: string;
  /**
   * Time after a slot by which its run must have ended; 0 for no limit.
   */
  "late_ms": string;
  /**
   * Whether a run continues where the last one ended. By default the steps decide.
   */
  "continues"?: boolean;
  "_retries"?: "retries";
  "_backoff_ms"?: "backoff_ms";
  "_timeout_ms"?: "timeout_ms";
  "_memory_bytes"?: "memory_bytes";
  "_continues"?: "continues";
}
