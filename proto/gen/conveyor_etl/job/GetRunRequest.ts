// Original file: job.proto

export interface GetRunRequest {
  "job_id"?: string;
  "number"?: number;
}

export interface GetRunRequest__Output {
  "job_id": string;
  "number": number;
}
