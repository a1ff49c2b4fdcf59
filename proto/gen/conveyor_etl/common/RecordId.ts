// Original file: common.proto

import type { Buffer } from "node:buffer";
import type { Long } from "@grpc/proto-loader";

/**
 * Identifies a record by its position in a partition of the source, or by an idempotency key.
 */
export interface RecordId {
  "source_id"?: string;
  "partition"?: number;
  /**
   * Starts at 1 in each partition. 0 means that only `idempotency_key` identifies the record.
   */
  "sequence_number"?: number | string | Long;
  /**
   * Optional. Records with the same key are duplicates. For records with a number this holds only
   * until the owner of the partition restarts or changes, or the offset is reset.
   */
  "idempotency_key"?: Buffer | Uint8Array | string;
}

/**
 * Identifies a record by its position in a partition of the source, or by an idempotency key.
 */
export interface RecordId__Output {
  "source_id": string;
  "partition": number;
  /**
   * Starts at 1 in each partition. 0 means that only `idempotency_key` identifies the record.
   */
  "sequence_number": string;
  /**
   * Optional. Records with the same key are duplicates. For records with a number this holds only
   * until the owner of the partition restarts or changes, or the offset is reset.
   */
  "idempotency_key": Buffer;
}
