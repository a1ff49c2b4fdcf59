// Original file: router.proto

export interface ListWaitingRecordsRequest {
  "pipeline_id"?: string;
  /**
   * Maximum number of records. 0 selects the default.
   */
  "limit"?: number;
  /**
   * CEL expression. If set, only records for which it is true.
   */
  "where"?: string;
}

export interface ListWaitingRecordsRequest__Output {
  "pipeline_id": string;
  /**
   * Maximum number of records. 0 selects the default.
   */
  "limit": number;
  /**
   * CEL expression. If set, only records for which it is true.
   */
  "where": string;
}
