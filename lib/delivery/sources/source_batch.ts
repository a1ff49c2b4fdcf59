import { Buffer } from "node:buffer";
import { type Millis, NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { ProtobufWriter } from "../../protobuf/mod.ts";
import { sourceErrorMetadata, type SourceRecord } from "../../steps/mod.ts";
import { decodeBatch, type RecordBatch } from "../wire/record_batch.ts";
import { encodeFullRecordId } from "../wire/record_id.ts";
import { writeTimestamp } from "../wire/timestamp.ts";

/** Where and when a built-in source has read records. */
export type Origin = {
  readonly sourceId: string;
  readonly partition: number;
  /** The event time of records that have none. */
  readonly wallMs: Millis;
};

/** The records of a built-in source as if a service had pushed them. */
export function toBatch(origin: Origin, records: readonly SourceRecord[]): RecordBatch {
  const writer = new ProtobufWriter();
  for (const record of records) {
    writer.message(2, () => writeSourceRecord(writer, origin, record));
  }
  return decodeBatch(writer.finish());
}

/** Writes the fields of a `common.Record`. */
export function writeSourceRecord(
  writer: ProtobufWriter,
  { sourceId, partition, wallMs }: Origin,
  given: SourceRecord,
): void {
  const record = withinLimit(given);
  const { sequence, idempotencyKey: key = NO_BYTES, payload, metadata, error } = record;
  writer.bytes(1, encodeFullRecordId({ sourceId, partition, sequence, key }));
  writer.string(2, record.recordType ?? "");
  writer.bytes(3, record.key ?? NO_BYTES);
  writer.bytes(4, payload);
  for (const [name, value] of metadata ?? []) writer.entry(5, name, value);
  if (error !== undefined) {
    for (const entry of sourceErrorMetadata(sourceId, payload, error)) writer.entry(5, ...entry);
  }
  writeTimestamp(writer, 6, record.eventTimeMs ?? wallMs);
}

/** A record that cannot be stored becomes a dead letter with its beginning. */
function withinLimit(record: SourceRecord): SourceRecord {
  const { payload, key = NO_BYTES, metadata } = record;
  const { sourceRecordBytes: limit, excerptBytes } = STEP_LIMITS;
  let metadataBytes = 0;
  // A UTF-16 unit has at most 3 bytes in UTF-8.
  for (const [name, value] of metadata ?? []) metadataBytes += 3 * (name.length + value.length) + 8;
  if (payload.length + key.length + metadataBytes <= limit) return record;
  const bytes = payload.length + key.length + Buffer.byteLength([...metadata ?? []].join());
  if (bytes <= limit + STEP_LIMITS.positionBytes) return record;
  return {
    ...{ sequence: record.sequence, position: record.position },
    ...(record.idempotencyKey && { idempotencyKey: record.idempotencyKey }),
    ...(metadata && metadataBytes <= excerptBytes && { metadata }),
    key: key.subarray(0, excerptBytes),
    payload: payload.subarray(0, excerptBytes),
    error: record.error ?? `the record is ${bytes} bytes; the limit is ${limit}`,
  };
}
