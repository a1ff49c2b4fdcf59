/** Encodes what a built-in source has read, as if a service had pushed it. */
import { concatBytes, RECORD_LIMITS, type Work } from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import type { PackedItems } from "../../cluster/storage/mod.ts";
import {
  ENVELOPE_BYTES,
  type Origin,
  ReadBatch,
  SourceBatch,
  type SourceRecords,
  toSourceBatch,
  writeAnnotation,
} from "../../model/record/mod.ts";
import type { RecordRun } from "../buffer/mod.ts";
import { PushedItems } from "../intake/pushed_items.ts";
import { BatchRecords } from "../wire/batch_records.ts";
import { encodeIngestionTime } from "../wire/record.ts";
import { decodeBatch, type RecordBatch } from "../wire/record_batch.ts";

/** For records that any node can own. */
export function toBatch(read: ReadBatch): RecordBatch {
  return decodeBatch(encodeBatch(read));
}

/** Encodes a post, which can be large, in parts. */
export function* toBatchYielding(records: SourceRecords, origin: Origin): Work<RecordBatch> {
  const { unpausedRecords } = RECORD_LIMITS;
  const read = (part: SourceRecords): ReadBatch => new ReadBatch(toSourceBatch(part), origin);
  if (records instanceof SourceBatch || records.length <= unpausedRecords) {
    return toBatch(read(records));
  }
  const parts: Uint8Array[] = [];
  for (let at = 0; at < records.length; at += unpausedRecords) {
    parts.push(encodeBatch(read(records.slice(at, at + unpausedRecords))));
    yield;
  }
  const bytes = concatBytes(parts);
  yield;
  const batch = decodeBatch(bytes);
  yield;
  return batch;
}

function encodeBatch(read: ReadBatch): Uint8Array {
  const { length, bytes } = read.records;
  const writer = new ProtobufWriter(bytes + length * ENVELOPE_BYTES);
  for (let i = 0; i < length; i++) {
    const start = writer.begin(2);
    read.write(writer, i);
    writer.end(start);
  }
  return plainBytesOf(writer);
}

/** The items of a run that is in memory. With `position`, they are annotated. */
export function toItems(run: RecordRun, position: Uint8Array | undefined): PackedItems {
  const { batch, from } = run.memory as NonNullable<RecordRun["memory"]>;
  const shapeAt = position && batch.records.parts.shapeAt;
  const writer = new ProtobufWriter(run.sizes.reduce((sum, size) => sum + size, 0));
  const offsets = new Uint32Array(3 * run.count);
  for (let i = 0; i < run.count; i++) {
    const shape = shapeAt?.(from + i);
    if (position && i === run.count - 1) writeAnnotation(writer, { shape, position });
    else if (position && run.isWithinTransaction(i)) {
      writeAnnotation(writer, { shape, isWithinTransaction: true });
    } else if (shape !== undefined) writeAnnotation(writer, { shape });
    const start = writer.length;
    const idBytes = batch.write(writer, from + i);
    // After the tag and the length of the id.
    const idFrom = offsets[3 * i] = start + (idBytes < 0x80 ? 2 : 3);
    offsets[3 * i + 1] = idFrom + idBytes;
    offsets[3 * i + 2] = writer.length;
  }
  const records = new BatchRecords(plainBytesOf(writer), run.count);
  for (let at = 0; at < offsets.length; at += 3) {
    records.add(offsets[at - 1] ?? 0, offsets[at + 2]!, offsets[at]!, offsets[at + 1]!);
  }
  const items = new PushedItems(
    records,
    0,
    run.audience.id,
    encodeIngestionTime(batch.origin.wallMs),
  );
  items.extend(run.count);
  return items;
}

/** Views of a Node Buffer are several times slower. */
function plainBytesOf(writer: ProtobufWriter): Uint8Array {
  const { buffer, byteOffset, length } = writer.finish();
  return new Uint8Array(buffer, byteOffset, length);
}
