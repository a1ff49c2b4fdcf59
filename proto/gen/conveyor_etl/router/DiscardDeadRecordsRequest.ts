// Original file: router.proto

import type {
  RecordId as _conveyor_etl_common_RecordId,
  RecordId__Output as _conveyor_etl_common_RecordId__Output,
} from "../../conveyor_etl/common/RecordId.ts";

/**
 * Without ids, all dead letters of the stage or pipeline are deleted.
 */
export interface DiscardDeadRecordsRequest {
  "pipeline_id"?: string;
  "stage_id"?: string;
  "ids"?: (_conveyor_etl_common_RecordId)[];
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "limit"?: number;
  "after"?: string;
  "reason"?: string;
  "id_checksums"?: (number)[];
}

/**
 * Without ids, all dead letters of the stage or pipeline are deleted.
 */
export interface DiscardDeadRecordsRequest__Output {
  "pipeline_id": string;
  "stage_id": string;
  "ids": (_conveyor_etl_common_RecordId__Output)[];
  /**
   * As in ReplayDeadRecordsRequest.
   */
  "limit": number;
  "after": string;
  "reason": string;
  "id_checksums": (number)[];
}
