// Original file: job.proto

export interface ResumeJobRequest {
  "job_id"?: string;
}

export interface ResumeJobRequest__Output {
  "job_id": string;
}
