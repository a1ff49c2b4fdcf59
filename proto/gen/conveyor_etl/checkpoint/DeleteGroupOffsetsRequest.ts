// Original file: checkpoint.proto

export interface DeleteGroupOffsetsRequest {
  "group_id"?: string;
  /**
   * All sources if not set.
   */
  "source_id"?: string;
  "_source_id"?: "source_id";
}

export interface DeleteGroupOffsetsRequest__Output {
  "group_id": string;
  /**
   * All sources if not set.
   */
  "source_id"?: string;
  "_source_id"?: "source_id";
}
