/** Reads Avro object container files. */
/// <reference path="./seek_bzip.d.ts" />
import type { Buffer } from "node:buffer";
import process from "node:process";
import { promisify } from "node:util";
import { crc32, inflateRaw, zstdDecompress } from "node:zlib";
import { STEP_LIMITS } from "../base/mod.ts";
import { RecordError } from "../model/record/mod.ts";
import { avroCodec } from "./schemas/avro.ts";
import { ByteReader, ByteWriter } from "./schemas/bytes.ts";
import { type Decoder, SchemaError } from "./schemas/codec.ts";
import type { Block, BlockFile } from "./block_reader.ts";
import { BrokenCompressionError } from "./compression.ts";
import { ContentError, FileError } from "./file_text.ts";
import type { ReadableFile } from "./input.ts";

const [MAGIC_BYTES, SYNC_BYTES] = [4, 16];
/** The two numbers before a block. */
const COUNTS_BYTES = 20;
const READ_BYTES = STEP_LIMITS.pushBytes;
const BLOCK_CHARS = STEP_LIMITS.pushBytes / 4;
const LIMITED = { maxOutputLength: STEP_LIMITS.avroBlockBytes, chunkSize: 64 * 1_024 };

type Unpack = (bytes: Buffer) => Promise<Uint8Array>;
type Header = {
  readonly decoder: Decoder;
  readonly unpack: Unpack;
  readonly sync: Buffer;
  readonly bytes: Buffer;
};

const CODECS: ReadonlyMap<string, Unpack> = new Map<string, Unpack>([
  ["null", (bytes) => Promise.resolve(bytes)],
  ["deflate", (bytes) => promisify(inflateRaw)(bytes, LIMITED)],
  ["zstandard", (bytes) => promisify(zstdDecompress)(bytes, LIMITED)],
  ["snappy", async (bytes) => {
    const size = new ByteReader(bytes).varint();
    checkUnpacked(size);
    const unpacked = new Uint8Array(Number(size));
    (await import("hyparquet")).snappyUncompress(bytes.subarray(0, -4), unpacked);
    if (crc32(unpacked) === bytes.readUint32BE(bytes.length - 4)) return unpacked;
    throw new RangeError("its checksum is wrong");
  }],
  ["bzip2", async (bytes) => {
    const { default: bzip2 } = await import("seek-bzip");
    const output = new ByteWriter(8 * bytes.length);
    const writeByte = (byte: number): void => {
      checkUnpacked(output.length + 1);
      output.byte(byte);
    };
    // It calls `new Buffer`, of which users must see no warning.
    const { noDeprecation } = process;
    process.noDeprecation = true;
    try {
      bzip2.decode(bytes, { writeByte }, true);
    } finally {
      process.noDeprecation = noDeprecation ?? false;
    }
    return output.view();
  }],
  ["xz", async (bytes) => {
    const { XzReadableStream } = (await import("xz-decompress")).default;
    const output = new ByteWriter(8 * bytes.length);
    for await (const part of new XzReadableStream(ReadableStream.from([bytes]))) {
      checkUnpacked(output.length + part.length);
      output.append(part);
    }
    return output.view();
  }],
]);

function checkUnpacked(size: number | bigint): void {
  const limit = STEP_LIMITS.avroBlockBytes;
  if (size > limit) throw new RangeError(`it unpacks to more than ${limit} bytes`);
}

export async function openAvro(file: ReadableFile): Promise<BlockFile> {
  const header = await readHeader(file);
  const { type } = header.decoder;
  const shape = type.kind === "object" ? { fields: type.fields, key: [] } : undefined;
  return {
    checksum: crc32(header.bytes),
    shape,
    async *blocksFrom(from) {
      let end = 0;
      for await (const { count, data } of blocksOf(file, header)) {
        const skipped = Math.max(0, from - end);
        if (from >= (end += count)) continue;
        for await (const block of rowsOf(header, data, count, skipped)) {
          yield "rows" in block ? { ...block, shape } : block;
        }
      }
    },
  };
}

async function readHeader(file: ReadableFile): Promise<Header> {
  for (let size = 64 * 1_024;; size *= 4) {
    const bytes = await file.read(0, size);
    try {
      return parseHeader(bytes);
    } catch (error) {
      if (error instanceof SchemaError) {
        throw new ContentError(`its Avro schema cannot be used: ${error.message}`);
      }
      if (!(error instanceof RecordError)) throw error;
      if (bytes.length === size && size <= STEP_LIMITS.schemaBytes) continue;
      throw new FileError("is not a complete Avro file (its header is damaged); copy it again");
    }
  }
}

function parseHeader(bytes: Buffer): Header {
  if (bytes.toString("latin1", 0, MAGIC_BYTES) !== "Obj\x01") throw new RecordError();
  const input = new ByteReader(bytes, MAGIC_BYTES);
  const entries = new Map<string, string>();
  for (let count; (count = Number(input.zigzag())) !== 0;) {
    if (count < 0) input.zigzag();
    for (let i = Math.abs(count); i > 0; i--) {
      entries.set(input.string(input.zigzag()), `${input.view(input.zigzag())}`);
    }
  }
  const sync = bytes.subarray(input.skip(SYNC_BYTES), input.at);
  const codec = entries.get("avro.codec") ?? "null";
  const unpack = CODECS.get(codec);
  if (unpack === undefined) {
    throw new ContentError(`has the codec ${codec}; write it with deflate, snappy or zstandard`);
  }
  const decoder = avroCodec([{ name: "", text: entries.get("avro.schema") ?? "" }]).open(input);
  return { decoder, unpack, sync, bytes: bytes.subarray(0, input.at) };
}

/**
 * `data` is a reason if the block cannot be read. Damage between two markers counts as one row. A file that
 * ends within a block may still be written, so none of those rows is given up: it throws FileError.
 */
async function* blocksOf(
  file: ReadableFile,
  { sync, bytes: { length: start } }: Header,
): AsyncGenerator<{ readonly count: number; readonly data: Buffer | string }> {
  let [windowAt, window] = [0, sync.subarray(0, 0)];
  // Blocks are small, and a read can be a request.
  const read = async (at: number, count: number): Promise<Buffer> => {
    if (at < windowAt || at + count > windowAt + window.length) {
      [windowAt, window] = [at, await file.read(at, Math.max(count, READ_BYTES))];
    }
    return window.subarray(at - windowAt, at - windowAt + count);
  };
  for (let at = start;;) {
    const input = new ByteReader(await read(at, COUNTS_BYTES));
    // Some writers end with a zero, which starts no rows.
    if (input.isAtEnd || (input.end === 1 && window[at - windowAt] === 0)) return;
    const [count, size] = countsOf(input);
    const isLarge = size > STEP_LIMITS.avroBlockBytes;
    const block = size < 0 || isLarge ? undefined : await read(at + input.at, size + SYNC_BYTES);
    const marker = isLarge ? await read(at + input.at + size, SYNC_BYTES) : block?.subarray(size);
    if (marker?.equals(sync)) {
      const data = block?.subarray(0, size) ??
        `it is ${size} bytes; the limit is ${STEP_LIMITS.avroBlockBytes}`;
      yield { count, data };
      at += input.at + size + SYNC_BYTES;
      continue;
    }
    const damagedAt = at;
    for (;; at += READ_BYTES - SYNC_BYTES) {
      const bytes = await read(at, READ_BYTES);
      const found = bytes.indexOf(sync);
      if (found < 0 && bytes.length < READ_BYTES) {
        throw new BrokenCompressionError(
          `is not a complete Avro file (it is cut after byte ${damagedAt}); copy it again`,
        );
      }
      if (found < 0) continue;
      at += found + SYNC_BYTES;
      break;
    }
    const remedy = "read an intact copy under another name";
    yield { count: 1, data: `bytes ${damagedAt} to ${at} are damaged; ${remedy}` };
  }
}

/** Rows and bytes of a block; -1 bytes if they are impossible. */
function countsOf(input: ByteReader): [count: number, size: number] {
  try {
    const [count, size] = [Number(input.zigzag()), Number(input.zigzag())];
    return count >= 0 && count < 2 ** 31 && size < 2 ** 40 ? [count, size] : [0, -1];
  } catch {
    return [0, -1];
  }
}

async function* rowsOf(
  { decoder, unpack }: Header,
  data: Buffer | string,
  count: number,
  skipped: number,
): AsyncGenerator<Block> {
  const lost = (row: number, cause: string): Block => {
    const error = `the rest of an Avro block cannot be read: ${cause}`;
    return { lostRows: count - Math.max(row, skipped), error };
  };
  const bytes = typeof data === "string"
    ? data
    : await unpack(data).catch((it: Error) => it.message);
  if (typeof bytes === "string") return yield lost(0, bytes);
  const input = new ByteReader(bytes);
  let [rows, chars] = [[] as string[], 0];
  for (let row = 0; row < count; row++) {
    try {
      const json = decoder.read(input);
      if (row === count - 1 && !input.isAtEnd) {
        throw new RecordError("the block has data after its last row");
      }
      if (row < skipped) continue;
      // JSON within a string can have several lines.
      rows.push(json.includes("\n") ? json.replaceAll(/\s*\n\s*/g, "") : json);
      chars += json.length;
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      if (rows.length > 0) yield { rows };
      return yield lost(row, error.message);
    }
    if (chars < BLOCK_CHARS && rows.length < STEP_LIMITS.pushRecords && row < count - 1) continue;
    yield { rows };
    [rows, chars] = [[], 0];
  }
}
