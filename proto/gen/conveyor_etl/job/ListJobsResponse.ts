// Original file: job.proto

import type {
  JobStatus as _conveyor_etl_job_JobStatus,
  JobStatus__Output as _conveyor_etl_job_JobStatus__Output,
} from "../../conveyor_etl/job/JobStatus.ts";

export interface ListJobsResponse {
  "jobs"?: (_conveyor_etl_job_JobStatus)[];
  /**
   * Empty on the last page.
   */
  "next"?: string;
  /**
   * The jobs on all pages.
   */
  "total"?: number;
}

export interface ListJobsResponse__Output {
  "jobs": (_conveyor_etl_job_JobStatus__Output)[];
  /**
   * Empty on the last page.
   */
  "next": string;
  /**
   * The jobs on all pages.
   */
  "total": number;
}
