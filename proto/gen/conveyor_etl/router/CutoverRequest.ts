// Original file: router.proto

export interface CutoverRequest {
  "pipeline_id"?: string;
  /**
   * Anything missing that is not accepted is a problem. A node of 0.5.0 ignores this field, so first call PlanCutover,
   * and check that its result has schema_origin.
   */
  "strict"?: boolean;
  /**
   * Missing objects to accept, by name. * matches any characters.
   */
  "accept"?: (string)[];
}

export interface CutoverRequest__Output {
  "pipeline_id": string;
  /**
   * Anything missing that is not accepted is a problem. A node of 0.5.0 ignores this field, so first call PlanCutover,
   * and check that its result has schema_origin.
   */
  "strict": boolean;
  /**
   * Missing objects to accept, by name. * matches any characters.
   */
  "accept": (string)[];
}
