// Original file: job.proto

export interface RunMark {
  "number"?: number;
  "status"?: string;
  "subject"?: string;
}

export interface RunMark__Output {
  "number": number;
  "status": string;
  "subject": string;
}
