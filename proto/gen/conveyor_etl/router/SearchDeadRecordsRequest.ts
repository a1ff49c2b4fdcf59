// Original file: router.proto

export interface SearchDeadRecordsRequest {
  "pipeline_id"?: string;
  "stage_id"?: string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason"?: string;
  /**
   * CEL expression on `record`; required, except with `count_only` or a mark.
   */
  "where"?: string;
  /**
   * Maximum number of matches in this call. 0 selects the default.
   */
  "limit"?: number;
  /**
   * `next` of the previous response. A replay or discard can start with a `mark`: it then leaves
   * newer dead letters, and fails with ABORTED if those of the mark have changed.
   */
  "after"?: string;
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "force"?: boolean;
  "committed"?: boolean;
  /**
   * SearchDeadRecords returns no records, and a `mark` at the end.
   */
  "count_only"?: boolean;
}

export interface SearchDeadRecordsRequest__Output {
  "pipeline_id": string;
  "stage_id": string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason": string;
  /**
   * CEL expression on `record`; required, except with `count_only` or a mark.
   */
  "where": string;
  /**
   * Maximum number of matches in this call. 0 selects the default.
   */
  "limit": number;
  /**
   * `next` of the previous response. A replay or discard can start with a `mark`: it then leaves
   * newer dead letters, and fails with ABORTED if those of the mark have changed.
   */
  "after": string;
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "force": boolean;
  "committed": boolean;
  /**
   * SearchDeadRecords returns no records, and a `mark` at the end.
   */
  "count_only": boolean;
}
