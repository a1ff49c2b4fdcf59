// Original file: router.proto

export interface TapPipelineRequest {
  "pipeline_id"?: string;
  /**
   * Only this stage. Empty to follow each sampled record through all stages.
   */
  "stage_id"?: string;
  /**
   * Records to sample per second on each node. 0 selects the default.
   */
  "records_per_second"?: number;
  /**
   * CEL expression. Only records for which it is true, as the source has read them or as they enter
   * `stage_id`.
   */
  "where"?: string;
}

export interface TapPipelineRequest__Output {
  "pipeline_id": string;
  /**
   * Only this stage. Empty to follow each sampled record through all stages.
   */
  "stage_id": string;
  /**
   * Records to sample per second on each node. 0 selects the default.
   */
  "records_per_second": number;
  /**
   * CEL expression. Only records for which it is true, as the source has read them or as they enter
   * `stage_id`.
   */
  "where": string;
}
