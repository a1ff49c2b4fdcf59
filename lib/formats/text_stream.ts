/** The text of a file: unpacked if it is compressed, and as UTF-8 if it is UTF-16. */
import { Buffer } from "node:buffer";
import { decoderFor, EncodingError, encodingOfMark, type NamedOption } from "../base/mod.ts";
import { compressionOfBytes, type Read, unpack } from "./compression.ts";
import { FileError } from "./file_text.ts";
import type { ReadableFile } from "./input.ts";

/** What was read from the file is no longer in it. */
export class FileChangedError extends Error {
  override readonly name = "FileChangedError";
}

export type TextStream = {
  readonly read: Read;
  /** A complete compressed file cannot grow. */
  readonly isCompressed: boolean;
  /** Undefined for UTF-8. */
  readonly decoder: TextDecoder | undefined;
  /** Length of a byte order mark at the start of the text. */
  readonly markBytes: number;
  /** Whether positions in the text are those in the file. */
  readonly isPlain: boolean;
};

const KIB = 1_024;
const EMPTY = Buffer.alloc(0);
/** Bytes that each read repeats, to notice that the file was overwritten. */
const OVERLAP_BYTES = KIB;

/** Files that are not text, by their first bytes. */
const BINARY_FORMATS: readonly (readonly [RegExp, string, NamedOption[]?])[] = [
  [/^504b0304/, "a zip archive or an Excel workbook; unpack it, or read it with format: xlsx", [[
    "format",
    "xlsx",
  ]]],
  [
    /^d0cf11e0/,
    "an old or encrypted Excel workbook; save it as .xlsx without a password, or as CSV",
  ],
  [/^425a683.3141/, "compressed with bzip2; unpack it, or use gzip"],
  [/^fd377a585a/, "compressed with xz; unpack it, or use gzip"],
  [/^1f8b08|^28b52ffd/, "compressed twice; unpack it once"],
  [/^5041523115/, "Parquet within gzip or zstd; unpack it"],
  [/^4f626a01/, "Avro; convert it to JSON lines or CSV"],
  // Text can start with the letters too, but has no control character after them.
  [/^4f5243(..){0,4}(0[0-8]|1[0-2])/, "ORC, which is not supported; convert it to Parquet"],
  [/^4152524f5731/, "an Arrow file, which is not supported; convert it to Parquet"],
  [/^255044462d/, "a PDF document"],
  [/^53514c69746520666f726d61/, "an SQLite database"],
  [
    /^(fffe0000|0000feff|((?!0000)....0000){4}|(0000(?!0000)....){4})/,
    "UTF-32; convert it to UTF-8",
  ],
];

/** `encoding` counts unless the file has a byte order mark. Throws FileError if it is not text. */
export async function openText(
  file: ReadableFile,
  encoding: string | undefined,
): Promise<TextStream> {
  const compression = compressionOfBytes(await file.read(0, 4));
  const isCompressed = compression !== undefined;
  const bytes = isCompressed ? unpack(compression, readFrom(file, 0)) : readFrom(file, 0);
  const head = await bytes(64 * KIB);
  const hex = head.subarray(0, 16).toHex();
  const binary = BINARY_FORMATS.find(([magic]) => magic.test(hex));
  if (binary !== undefined) throw new FileError({ text: `is ${binary[1]}`, options: binary[2] });
  const decoder = chooseDecoder(head, encoding);
  const name = decoder.encoding;
  const read = prepend(head, bytes);
  const isUtf16 = name.startsWith("utf-16");
  return {
    read: isUtf16 ? transcode(read, name === "utf-16be") : read,
    isCompressed,
    decoder: name.startsWith("utf-") ? undefined : decoder,
    markBytes: encodingOfMark(head) === undefined ? 0 : 3,
    isPlain: !isCompressed && !isUtf16,
  };
}

function chooseDecoder(head: Buffer, encoding: string | undefined): TextDecoder {
  try {
    return decoderFor(head, { encoding });
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new FileError({
      text: `${error.message}; set encoding to that of the file`,
      options: [["encoding", error.likely]],
    });
  }
}

/** Reads the file as it is. Throws FileChangedError. */
export function readFrom(file: ReadableFile, start: number): Read {
  let offset = start;
  let overlap = EMPTY;
  return async (count) => {
    const bytes = await file.read(offset - overlap.length, overlap.length + count);
    if (!overlap.equals(bytes.subarray(0, overlap.length))) throw new FileChangedError();
    const fresh = bytes.subarray(overlap.length);
    offset += fresh.length;
    overlap = Buffer.from(bytes.subarray(-OVERLAP_BYTES));
    return fresh;
  };
}

function prepend(first: Buffer, read: Read): Read {
  let waiting = first;
  return async (count) => {
    if (waiting.length === 0) return await read(count);
    const bytes = waiting;
    waiting = EMPTY;
    return bytes;
  };
}

function transcode(read: Read, isBigEndian: boolean): Read {
  let rest = EMPTY;
  return async (count) => {
    for (;;) {
      const fresh = await read(count);
      if (fresh.length === 0) return EMPTY;
      const bytes = Buffer.concat([rest, fresh]);
      let end = bytes.length & ~1;
      // The second half of a surrogate pair is still to come.
      if (end > 0 && (bytes[isBigEndian ? end - 2 : end - 1]! & 0xfc) === 0xd8) end -= 2;
      rest = Buffer.from(bytes.subarray(end));
      const units = bytes.subarray(0, end);
      if (end > 0) return toUtf8((isBigEndian ? units.swap16() : units).toString("utf16le"));
    }
  };
}

/** Half of a surrogate pair becomes an invalid byte, so that its record is a dead letter. */
function toUtf8(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text);
  const parts = text.split(/\p{Surrogate}/u).map((part) => Buffer.from(part));
  return Buffer.concat(parts.flatMap((part, i) => i === 0 ? part : [Buffer.of(0xff), part]));
}
