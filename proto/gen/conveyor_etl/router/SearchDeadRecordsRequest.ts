// Original file: router.proto

export interface SearchDeadRecordsRequest {
  "pipeline_id"?: string;
  "stage_id"?: string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason"?: string;
  /**
   * CEL expression on `record`; required.
   */
  "where"?: string;
  /**
   * Maximum number of matches in this call. 0 selects the default.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "force"?: boolean;
  "committed"?: boolean;
}

export interface SearchDeadRecordsRequest__Output {
  "pipeline_id": string;
  "stage_id": string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason": string;
  /**
   * CEL expression on `record`; required.
   */
  "where": string;
  /**
   * Maximum number of matches in this call. 0 selects the default.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "force": boolean;
  "committed": boolean;
}
