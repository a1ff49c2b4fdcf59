// Original file: job.proto

import type {
  JobConfig as _conveyor_etl_job_JobConfig,
  JobConfig__Output as _conveyor_etl_job_JobConfig__Output,
} from "../../conveyor_etl/job/JobConfig.ts";

export interface PutJobRequest {
  "config"?: _conveyor_etl_job_JobConfig | null;
  /**
   * Fails with ABORTED if the job has another version; 0 if it must be new.
   */
  "expected_version"?: number;
  /**
   * Checks the request, and changes nothing.
   */
  "validate_only"?: boolean;
  /**
   * With `validate_only`: jobs of `after` that the client would apply first.
   */
  "assumed_jobs"?: (string)[];
  "_expected_version"?: "expected_version";
}

export interface PutJobRequest__Output {
  "config": _conveyor_etl_job_JobConfig__Output | null;
  /**
   * Fails with ABORTED if the job has another version; 0 if it must be new.
   */
  "expected_version"?: number;
  /**
   * Checks the request, and changes nothing.
   */
  "validate_only": boolean;
  /**
   * With `validate_only`: jobs of `after` that the client would apply first.
   */
  "assumed_jobs": (string)[];
  "_expected_version"?: "expected_version";
}
