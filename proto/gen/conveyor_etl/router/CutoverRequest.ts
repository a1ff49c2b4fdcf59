// Original file: router.proto

export interface CutoverRequest {
  "pipeline_id"?: string;
  /**
   * Anything missing that is not accepted is a problem.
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
   * The tables that the user has created are not altered.
   */
  "keep_schema"?: boolean;
}

export interface CutoverRequest__Output {
  "pipeline_id": string;
  /**
   * Anything missing that is not accepted is a problem.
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
   * The tables that the user has created are not altered.
   */
  "keep_schema": boolean;
}
