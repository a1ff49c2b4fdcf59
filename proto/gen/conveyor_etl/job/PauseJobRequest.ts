// Original file: job.proto

export interface PauseJobRequest {
  "job_id"?: string;
}

export interface PauseJobRequest__Output {
  "job_id": string;
}
