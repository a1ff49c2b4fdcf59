// Original file: router.proto

export interface CutoverStep {
  /**
   * "prepare", then "final", then "counter".
   */
  "phase"?: string;
  "subject"?: string;
  /**
   * SQL for the target.
   */
  "statements"?: (string)[];
}

export interface CutoverStep__Output {
  /**
   * "prepare", then "final", then "counter".
   */
  "phase": string;
  "subject": string;
  /**
   * SQL for the target.
   */
  "statements": (string)[];
}
