/** `common.Record`, read without decoding it: records are forwarded as the bytes that arrived. */
import type { Buffer } from "node:buffer";
import { ConveyorError, type Millis, NO_BYTES } from "../../base/mod.ts";
import {
  MergedMessage,
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../base/protobuf/mod.ts";
import { writeTimestamp } from "../../model/record/mod.ts";

const { bytes: BYTES } = WIRE_TYPE;
const [ID, METADATA] = [tagOf(1, BYTES), tagOf(5, BYTES)];

/**
 * Validates a whole record, so that every receiver can decode it. Returns whether it has an id. Throws
 * ConveyorError `invalid_argument`.
 */
export function validateRecord(bytes: Uint8Array): boolean {
  return validateRecordAt(new ProtobufReader(bytes));
}

/** As `validateRecord`, for the message that the reader has entered. */
export function validateRecordAt(reader: ProtobufReader): boolean {
  let hasId = false;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag !== tagOf(1, BYTES)) {
      validateRecordField(reader, tag);
      continue;
    }
    hasId = true;
    const outerEnd = reader.enter();
    while (!reader.isAtEnd) {
      const idTag = reader.tag();
      if (idTag === tagOf(1, BYTES)) reader.checkString();
      else reader.skip(idTag);
    }
    reader.leave(outerEnd);
  }
  return hasId;
}

/** Validates and skips a field of a record other than its id. */
export function validateRecordField(reader: ProtobufReader, tag: number): void {
  switch (tag) {
    // record_type
    case tagOf(2, BYTES):
      reader.checkString();
      break;
    // metadata
    case tagOf(5, BYTES): {
      const outerEnd = reader.enter();
      while (!reader.isAtEnd) {
        const entryTag = reader.tag();
        if (entryTag === tagOf(1, BYTES) || entryTag === tagOf(2, BYTES)) reader.checkString();
        else reader.skip(entryTag);
      }
      reader.leave(outerEnd);
      break;
    }
    // event_time, ingestion_time
    case tagOf(6, BYTES):
    case tagOf(7, BYTES): {
      const outerEnd = reader.enter();
      while (!reader.isAtEnd) reader.skip(reader.tag());
      reader.leave(outerEnd);
      break;
    }
    default:
      reader.skip(tag);
  }
}

/** A valid record with the fields of `changes` in place of its own. Its id and other fields stay. */
export function changeRecord(record: Uint8Array, changes: Uint8Array): Buffer {
  const writer = new ProtobufWriter(record.length + changes.length);
  const changedTags = new Set<number>();
  for (const { tag } of fieldsOf(changes)) changedTags.add(tag);
  // Entries of `metadata` are merged.
  const isReplaced = (tag: number) => tag !== ID && tag !== METADATA && changedTags.has(tag);
  for (const { tag, bytes } of fieldsOf(record)) if (!isReplaced(tag)) writer.append(bytes);
  for (const { tag, bytes } of fieldsOf(changes)) if (tag !== ID) writer.append(bytes);
  return writer.finish();
}

/** Returns the record with another encoded `common.RecordId`. */
export function withRecordId(record: Uint8Array, id: Uint8Array): Buffer {
  const writer = new ProtobufWriter(record.length + id.length);
  writer.bytes(1, id);
  for (const { tag, bytes } of fieldsOf(record)) if (tag !== ID) writer.append(bytes);
  return writer.finish();
}

/** Every field with its tag. */
function* fieldsOf(message: Uint8Array): Generator<{ tag: number; bytes: Uint8Array }> {
  const reader = new ProtobufReader(message);
  while (!reader.isAtEnd) {
    const start = reader.offset;
    const tag = reader.tag();
    reader.skip(tag);
    yield { tag, bytes: message.subarray(start, reader.offset) };
  }
}

/** The encoded id of a valid record; empty for none. */
export function encodedIdOf(record: Uint8Array): Uint8Array {
  const reader = new ProtobufReader(record);
  const id = new MergedMessage();
  while (reader.find(ID)) id.add(reader.delimited());
  return id.bytes ?? NO_BYTES;
}

/** For decoders that take only the last `id` of a record, as the parts of a split in 0.2.0 have two. */
export function withWholeId(record: Uint8Array): Uint8Array {
  try {
    if (fieldsOf(record).filter(({ tag }) => tag === ID).toArray().length < 2) return record;
  } catch (error) {
    // One malformed record must not keep the others from being listed.
    if (error instanceof ConveyorError) return record;
    throw error;
  }
  const writer = new ProtobufWriter(record.length + 512);
  writer.append(record);
  writer.bytes(1, encodedIdOf(record));
  return writer.finish();
}

/** `ingestion_time`, to be appended to a record: it replaces a value that the source has set. */
export function encodeIngestionTime(wallMs: Millis): Uint8Array {
  const writer = new ProtobufWriter(32);
  writeTimestamp(writer, 7, wallMs);
  return writer.finish();
}
