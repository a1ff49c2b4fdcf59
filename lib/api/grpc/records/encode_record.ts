import type { Buffer } from "node:buffer";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import type { Record__Output } from "../../../../proto/gen/conveyor_etl/common/Record.ts";
import type { Timestamp__Output } from "../../../../proto/gen/google/protobuf/Timestamp.ts";

/** Encodes a decoded `common.Record`: records are stored and delivered in encoded form. */
export function encodeRecord(record: Record__Output): Buffer {
  const { id } = record;
  const writer = new ProtobufWriter(record.payload.length + 1_024);
  if (id !== null) {
    writer.message(1, () => {
      writer.string(1, id.source_id);
      writer.number(2, id.partition);
      writer.numberOrZero(3, BigInt(id.sequence_number));
      writer.bytes(4, id.idempotency_key);
    });
  }
  writer.string(2, record.record_type);
  writer.bytes(3, record.key);
  writer.bytes(4, record.payload);
  for (const [key, value] of Object.entries(record.metadata)) writer.entry(5, key, value);
  writeTimestamp(writer, 6, record.event_time);
  writeTimestamp(writer, 7, record.ingestion_time);
  return writer.finish();
}

function writeTimestamp(
  writer: ProtobufWriter,
  field: number,
  time: Timestamp__Output | null,
): void {
  if (time === null) return;
  writer.message(field, () => {
    writer.numberOrZero(1, BigInt(time.seconds));
    writer.number(2, time.nanos);
  });
}
