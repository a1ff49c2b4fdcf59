/** The formats for bytes that are in memory, such as the body of a request. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../base/mod.ts";
import type { Slices } from "../steps/in_slices.ts";
import { compressionOfBytes, unpackBytes } from "./compression.ts";
import { ContentError, FileError } from "./file_text.ts";
import { fileOf, type FileRecord } from "./input.ts";
import { openReader, type ReadOptions } from "./record_reader.ts";

/** Waits until there is memory for so many bytes of a body. */
export type ReserveBody = (bytes: number) => Promise<void>;

/** The bytes without gzip or zstd, if they have either. Throws FileError. */
export async function unpackBody(
  bytes: Buffer,
  maxBytes: number,
  slices: Slices,
  reserve?: ReserveBody,
): Promise<Buffer> {
  const name = compressionOfBytes(bytes);
  if (name === undefined) return bytes;
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of unpackBytes(name, bytes)) {
    if (slices.isOver()) await slices.pause();
    parts.push(part);
    if ((length += part.length) > maxBytes) throw tooLarge(maxBytes);
    await reserve?.(length);
  }
  return Buffer.concat(parts);
}

/** Calls `add` with each record. `maxBytes`: of all payloads. Throws FileError. */
export async function readBodyRecords(
  bytes: Buffer,
  options: Omit<ReadOptions, "name">,
  maxBytes: number,
  slices: Slices,
  add: (record: FileRecord) => void,
  reserve?: ReserveBody,
): Promise<void> {
  const reader = await openReader(fileOf(await unpackBody(bytes, maxBytes, slices)), {
    ...options,
    name: "",
    // `poll` has an option of this name, and applies it itself.
    items: undefined,
    maxMemoryBytes: maxBytes,
    readBytes: STEP_LIMITS.unpausedChars,
  });
  let length = 0;
  for (let records; (records = await reader.read("final")).length > 0;) {
    for (const record of records) {
      add(record);
      if ((length += record.payload.length + 1) > maxBytes) throw tooLarge(maxBytes);
    }
    if (slices.isOver()) await slices.pause();
    await reserve?.(length);
  }
  if (reader.waitsFor !== "") throw new ContentError(`it ends before ${reader.waitsFor}`);
}

function tooLarge(maxBytes: number): FileError {
  return new FileError({
    text: `unpacks to more than ${maxBytes} bytes, which is the limit`,
    cause: "unpacked_too_large",
  });
}
