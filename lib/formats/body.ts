/** The formats for bytes that are in memory, such as the body of a request. */
import { Buffer } from "node:buffer";
import { compressionOfBytes, unpackBytes } from "./compression.ts";
import { ContentError, FileError } from "./file_text.ts";
import { fileOf, type FileRecord } from "./input.ts";
import { openReader, type ReadOptions } from "./record_reader.ts";

/** The bytes without gzip or zstd, if they have either. Throws FileError. */
export async function unpackBody(bytes: Buffer, maxBytes: number): Promise<Buffer> {
  const name = compressionOfBytes(bytes);
  if (name === undefined) return bytes;
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of unpackBytes(name, bytes)) {
    parts.push(part);
    if ((length += part.length) > maxBytes) throw tooLarge(maxBytes);
  }
  return Buffer.concat(parts);
}

/** `maxBytes`: of all payloads. Throws FileError. */
export async function readBodyRecords(
  bytes: Buffer,
  options: Omit<ReadOptions, "name">,
  maxBytes: number,
): Promise<FileRecord[]> {
  const reader = await openReader(fileOf(await unpackBody(bytes, maxBytes)), {
    ...options,
    name: "",
    // `poll` has an option of this name, and applies it itself.
    items: undefined,
    maxMemoryBytes: maxBytes,
  });
  const all: FileRecord[] = [];
  for (let [length, records] = [0, await reader.read("final")]; records.length > 0;) {
    for (const record of records) {
      all.push(record);
      if ((length += record.payload.length + 1) > maxBytes) throw tooLarge(maxBytes);
    }
    records = await reader.read("final");
  }
  if (reader.waitsFor !== "") throw new ContentError(`it ends before ${reader.waitsFor}`);
  return all;
}

function tooLarge(maxBytes: number): FileError {
  return new FileError({
    text: `unpacks to more than ${maxBytes} bytes, which is the limit`,
    code: "unpacked_too_large",
  });
}
