// Original file: router.proto

import type {
  RecordId as _conveyor_etl_common_RecordId,
  RecordId__Output as _conveyor_etl_common_RecordId__Output,
} from "../../conveyor_etl/common/RecordId.ts";
import type {
  Record as _conveyor_etl_common_Record,
  Record__Output as _conveyor_etl_common_Record__Output,
} from "../../conveyor_etl/common/Record.ts";

/**
 * Without ids, all dead letters of the stage or pipeline are replayed.
 */
export interface ReplayDeadRecordsRequest {
  "pipeline_id"?: string;
  "stage_id"?: string;
  "ids"?: (_conveyor_etl_common_RecordId)[];
  /**
   * Corrected records. Each replaces the dead letter with the same id; fields that are not set stay.
   */
  "records"?: (_conveyor_etl_common_Record)[];
  /**
   * Replay at most this many. 0 for all.
   */
  "limit"?: number;
  /**
   * `next` of the previous response.
   */
  "after"?: string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason"?: string;
  /**
   * Empty, or for each of `records` the CRC-32 of the payload that it replaces. Needed where dead
   * letters with different payloads share an id.
   */
  "replaced_checksums"?: (number)[];
  /**
   * Empty, or for each of `ids` the CRC-32 of the payload that the dead letter must have.
   */
  "id_checksums"?: (number)[];
  /**
   * Replay a dead letter at its stage even if the steps before it and from it on were both edited.
   */
  "force"?: boolean;
  /**
   * In a cluster, leave out dead letters that the committed offset has not passed.
   */
  "committed"?: boolean;
}

/**
 * Without ids, all dead letters of the stage or pipeline are replayed.
 */
export interface ReplayDeadRecordsRequest__Output {
  "pipeline_id": string;
  "stage_id": string;
  "ids": (_conveyor_etl_common_RecordId__Output)[];
  /**
   * Corrected records. Each replaces the dead letter with the same id; fields that are not set stay.
   */
  "records": (_conveyor_etl_common_Record__Output)[];
  /**
   * Replay at most this many. 0 for all.
   */
  "limit": number;
  /**
   * `next` of the previous response.
   */
  "after": string;
  /**
   * Only dead letters with this reason, as in ListDeadLetterReasons.
   */
  "reason": string;
  /**
   * Empty, or for each of `records` the CRC-32 of the payload that it replaces. Needed where dead
   * letters with different payloads share an id.
   */
  "replaced_checksums": (number)[];
  /**
   * Empty, or for each of `ids` the CRC-32 of the payload that the dead letter must have.
   */
  "id_checksums": (number)[];
  /**
   * Replay a dead letter at its stage even if the steps before it and from it on were both edited.
   */
  "force": boolean;
  /**
   * In a cluster, leave out dead letters that the committed offset has not passed.
   */
  "committed": boolean;
}
