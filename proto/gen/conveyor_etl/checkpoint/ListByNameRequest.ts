// Original file: checkpoint.proto

export interface ListByNameRequest {
  /**
   * Maximum number of services or sources in the response, 1 to 1,000. 0 selects the default.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * Selects this id, those that start with `NAME/` as the steps of a pipeline do, and those that
   * GetPipelineCheckpoints returns to the client for this pipeline. Empty for all.
   */
  "name"?: string;
}

export interface ListByNameRequest__Output {
  /**
   * Maximum number of services or sources in the response, 1 to 1,000. 0 selects the default.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * Selects this id, those that start with `NAME/` as the steps of a pipeline do, and those that
   * GetPipelineCheckpoints returns to the client for this pipeline. Empty for all.
   */
  "name": string;
}
