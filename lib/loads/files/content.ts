/** Identifies a file by its content after decompression. */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { LoadMark } from "../../steps/mod.ts";
import type { Read } from "../../formats/compression.ts";
import { blockFormatOf } from "../../formats/formats.ts";
import type { ReadableFile } from "../../formats/input.ts";
import { openReader, type ReadOptions } from "../../formats/record_reader.ts";
import { openText, readFrom } from "../../formats/text_stream.ts";

export type Content = {
  readonly digest: string;
  /** The checksum of the first lines; undefined if the file has no lines, or only a header. */
  readonly head: number | undefined;
  /** The end of the text; undefined if the offsets of records are not those of the text. */
  readonly end: LoadMark | undefined;
};

/** `isMidLine`: the text continues the last line before the mark. */
export type ReachedMark = { readonly mark: LoadMark; readonly isMidLine: boolean };

const READ_BYTES = 1_024 * 1_024;
const HEAD_BYTES = 64 * 1_024;
const LINE_BREAKS: readonly (number | undefined)[] = [0x0a, 0x0d];

/** Throws FileError. */
export async function readContent(file: ReadableFile, options: ReadOptions): Promise<Content> {
  const { read, hasLines } = await openBytes(file, options);
  const hash = createHash("sha256");
  let head: Buffer = Buffer.alloc(0);
  let end: LoadMark = { offset: 0, checksum: 0, openBytes: 0 };
  for (let bytes; (bytes = await read(READ_BYTES)).length > 0;) {
    options.signal?.throwIfAborted();
    hash.update(bytes);
    if (!hasLines) continue;
    head = Buffer.concat([head, bytes.subarray(0, HEAD_BYTES - head.length)]);
    const lineStart = bytes.findLastIndex((byte) => LINE_BREAKS.includes(byte)) + 1;
    end = {
      offset: end.offset + bytes.length,
      checksum: crc32(bytes, end.checksum),
      openBytes: bytes.length - lineStart + (lineStart === 0 ? end.openBytes : 0),
    };
  }
  const [lines] = /^(\{.+|.+[\r\n]+.+)/.exec(head.toString("latin1").trimStart()) ?? [];
  return {
    digest: hash.digest("hex"),
    head: lines === undefined ? undefined : crc32(lines),
    end: hasLines ? end : undefined,
  };
}

/** Returns the marks up to which the file has the same content, the highest last. Throws FileError. */
export async function findMarks(
  file: ReadableFile,
  options: ReadOptions,
  given: readonly LoadMark[],
): Promise<ReachedMark[]> {
  const marks = given.toSorted((a, b) => a.offset - b.offset);
  const { read, hasLines } = await openBytes(file, options);
  if (hasLines) return await findInText(read, marks);
  const reader = await openReader(file, options);
  const reached: ReachedMark[] = [];
  for (const mark of marks) {
    if (!await reader.skipTo(mark.offset)) break;
    if (reader.mark.checksum === mark.checksum) reached.push({ mark, isMidLine: false });
  }
  return reached;
}

async function findInText(read: Read, marks: readonly LoadMark[]): Promise<ReachedMark[]> {
  const reached: ReachedMark[] = [];
  let rest = await read(READ_BYTES);
  let offset = 0;
  let checksum = 0;
  for (const mark of marks) {
    while (offset < mark.offset) {
      if (rest.length === 0) return reached;
      const part = rest.subarray(0, mark.offset - offset);
      checksum = crc32(part, checksum);
      offset += part.length;
      rest = part.length < rest.length ? rest.subarray(part.length) : await read(READ_BYTES);
    }
    const isMidLine = mark.openBytes > 0 && rest.length > 0 && !LINE_BREAKS.includes(rest[0]);
    if (checksum === mark.checksum) reached.push({ mark, isMidLine });
  }
  return reached;
}

async function openBytes(
  file: ReadableFile,
  { encoding, items }: ReadOptions,
): Promise<{ readonly read: Read; readonly hasLines: boolean }> {
  const hasBlocks = blockFormatOf(await file.read(0, 8)) !== undefined;
  if (hasBlocks) return { read: readFrom(file, 0), hasLines: false };
  return { read: (await openText(file, encoding)).read, hasLines: !items };
}
