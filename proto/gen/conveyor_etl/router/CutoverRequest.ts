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
  /**
   * PrepareCutover has the mirror note the keys that change from then on, and FinishCutover compares only those rows.
   */
  "incremental"?: boolean;
  /**
   * The tables that the user has created are not altered. A node of 0.7.0 ignores this field, so first call PlanCutover,
   * and check that its result has keeps_schema.
   */
  "keep_schema"?: boolean;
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
  /**
   * PrepareCutover has the mirror note the keys that change from then on, and FinishCutover compares only those rows.
   */
  "incremental": boolean;
  /**
   * The tables that the user has created are not altered. A node of 0.7.0 ignores this field, so first call PlanCutover,
   * and check that its result has keeps_schema.
   */
  "keep_schema": boolean;
}
