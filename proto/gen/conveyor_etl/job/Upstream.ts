// Original file: job.proto

/**
 * A job that must succeed first.
 */
export interface Upstream {
  "job_id"?: string;
  "allow_dead_letters"?: boolean;
}

/**
 * A job that must succeed first.
 */
export interface Upstream__Output {
  "job_id": string;
  "allow_dead_letters": boolean;
}
