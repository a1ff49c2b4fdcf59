import { Buffer } from "node:buffer";
import { RECORD_LIMITS, REQUEST_LIMITS } from "../../base/mod.ts";
import type { BatchRecords, RecordRange } from "../wire/batch_records.ts";

/** Returns why the records of a range are invalid. They all have the same id, except for its number. */
export function validateRange(
  { from, id }: RecordRange,
  records: BatchRecords,
  maxRecordBytes: number,
): string | undefined {
  if (id === undefined) return "id: is missing";
  const { sourceId, key, sequence } = id;
  if (sourceId === "") return "id.source_id: is missing";
  const { idBytes } = REQUEST_LIMITS;
  // A UTF-16 unit has at most 3 bytes in UTF-8, so short ids need not be measured.
  const sourceIdBytes = sourceId.length * 3 > idBytes ? Buffer.byteLength(sourceId) : 0;
  if (sourceIdBytes > idBytes) return tooLong("id.source_id", sourceIdBytes, idBytes);
  const { keyBytes } = RECORD_LIMITS;
  if (key.length > keyBytes) return tooLong("id.idempotency_key", key.length, keyBytes);
  if (sequence === 0n && key.length === 0) {
    return "id: has neither a sequence_number nor an idempotency_key";
  }
  const recordBytes = records.recordBytes(from);
  return recordBytes > maxRecordBytes
    ? `is ${recordBytes} bytes, the limit is ${maxRecordBytes}`
    : undefined;
}

function tooLong(path: string, bytes: number, limit: number): string {
  return `${path}: is ${bytes} bytes, the limit is ${limit}`;
}
