// Original file: router.proto

export interface CutoverRequest {
  "pipeline_id"?: string;
}

export interface CutoverRequest__Output {
  "pipeline_id": string;
}
