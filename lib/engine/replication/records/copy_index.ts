/**
 * The store has one checksum per copy. An index at its end has one for each record, so that damage costs only
 * that record. It is an unknown field of the batch: the end and checksum of the header and of each record, then
 * the number of these entries.
 */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { concatBytes } from "../../../base/mod.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";
import { type CopyContent, decodeContent, encodeContent } from "../nodes/messages.ts";

const [INDEX_FIELD, ENTRY_BYTES, COUNT_BYTES] = [100, 8, 4];

/** `count`: the records of the batch, which has no other fields. */
export function encodeWithIndex(content: CopyContent, count: number): Uint8Array {
  const bytes = encodeContent(content);
  const index = Buffer.alloc((count + 1) * ENTRY_BYTES + COUNT_BYTES);
  let [start, end] = [0, bytes.length - content.batch.length];
  for (let at = 0; at < index.length - COUNT_BYTES; at += ENTRY_BYTES) {
    index.writeUInt32BE(end, at);
    index.writeUInt32BE(crc32(bytes.subarray(start, end)), at + 4);
    [start, end] = [end, endOfField(bytes, end)];
  }
  index.writeUInt32BE(count + 1, index.length - COUNT_BYTES);
  const field = new ProtobufWriter(index.length + 16);
  field.bytes(INDEX_FIELD, index);
  return concatBytes([bytes, field.finish()]);
}

/** The whole records of a damaged copy. Undefined without an index, or if its header is damaged. */
export function salvage(damaged: Uint8Array): { content: CopyContent; count: number } | undefined {
  const bytes = Buffer.from(damaged.buffer, damaged.byteOffset, damaged.length);
  const entries = bytes.length < COUNT_BYTES ? 0 : bytes.readUInt32BE(bytes.length - COUNT_BYTES);
  const first = bytes.length - COUNT_BYTES - entries * ENTRY_BYTES;
  let start = 0;
  const [header, ...records] = Array.from({ length: first < 0 ? 0 : entries }, (_, i) => {
    const at = first + i * ENTRY_BYTES;
    const part = bytes.subarray(start, start = bytes.readUInt32BE(at));
    return part.length > 0 && crc32(part) === bytes.readUInt32BE(at + 4) ? part : undefined;
  });
  if (header === undefined) return undefined;
  const { pipelineIds, numbers } = decodeContent(header);
  const whole = records.filter((record) => record !== undefined);
  const content = {
    batch: concatBytes(whole),
    pipelineIds,
    numbers: numbers?.filter((_, i) => records[i]),
  };
  return { content, count: whole.length };
}

/** Of a field with a tag of one byte, and a length. */
function endOfField(bytes: Uint8Array, start: number): number {
  for (let [at, length, scale] = [start + 1, 0, 1];; scale *= 128) {
    const byte = bytes[at++] ?? 0;
    length += (byte & 127) * scale;
    if (byte < 128) return at + length;
  }
}
