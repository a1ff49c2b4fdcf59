import { ConveyorError, RECORD_LIMITS, type Timestamp } from "../../base/mod.ts";
import {
  MergedMessage,
  ProtobufReader,
  type ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../base/protobuf/mod.ts";
import type { BatchRecords } from "./batch_records.ts";
import { BatchRecordsReader } from "./batch_records_reader.ts";
import { readTimestamp } from "../../model/record/mod.ts";

/** `common.RecordBatch`. */
export type RecordBatch = {
  readonly batchId: string;
  readonly records: BatchRecords;
  readonly watermark: BatchWatermark | undefined;
  /** Encoded size of the whole batch. */
  readonly bytes: number;
  /** The internal numbers that another node has given its records. */
  readonly numbers?: readonly bigint[] | undefined;
};

/** `common.Watermark`. */
export type BatchWatermark = {
  readonly sourceId: string;
  readonly partition: number;
  readonly position: bigint;
  readonly timestamp: Timestamp | undefined;
};

/** Throws ConveyorError `invalid_argument` for a malformed batch, or one with too many records. */
export function decodeBatch(bytes: Uint8Array): RecordBatch {
  const reader = new ProtobufReader(bytes);
  const recordsReader = new BatchRecordsReader(reader);
  let batchId = "";
  const watermark = new MergedMessage();
  let count = 0;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(2, WIRE_TYPE.bytes)) {
      // Records above the limit are only counted.
      if (count++ < RECORD_LIMITS.batchRecords) recordsReader.read();
      else reader.skip(tag);
    } else if (tag === tagOf(1, WIRE_TYPE.bytes)) batchId = reader.string();
    else if (tag === tagOf(3, WIRE_TYPE.bytes)) watermark.add(reader.delimited());
    else reader.skip(tag);
  }
  if (count > RECORD_LIMITS.batchRecords) {
    const message =
      `batch.records: has ${count} entries, the limit is ${RECORD_LIMITS.batchRecords}`;
    throw new ConveyorError("invalid_argument", message);
  }
  return {
    batchId,
    records: recordsReader.records,
    watermark: watermark.bytes && decodeWatermark(watermark.bytes),
    bytes: bytes.length,
  };
}

function decodeWatermark(bytes: Uint8Array): BatchWatermark {
  const reader = new ProtobufReader(bytes);
  let sourceId = "";
  let partition = 0;
  let position = 0n;
  let timestamp: Timestamp | undefined;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) sourceId = reader.string();
    else if (tag === tagOf(2, WIRE_TYPE.varint)) partition = reader.varint32();
    else if (tag === tagOf(3, WIRE_TYPE.varint)) position = reader.varint64();
    else if (tag === tagOf(4, WIRE_TYPE.bytes)) timestamp = readTimestamp(reader);
    else reader.skip(tag);
  }
  return { sourceId, partition, position, timestamp };
}

export function encodeWatermark(
  writer: ProtobufWriter,
  field: number,
  { sourceId, partition, position, timestamp }: BatchWatermark,
): void {
  writer.message(field, () => {
    writer.string(1, sourceId);
    writer.number(2, partition);
    writer.numberOrZero(3, position);
    if (timestamp === undefined) return;
    writer.message(4, () => {
      writer.numberOrZero(1, BigInt.asUintN(64, timestamp.seconds));
      writer.numberOrZero(2, timestamp.nanos);
    });
  });
}
