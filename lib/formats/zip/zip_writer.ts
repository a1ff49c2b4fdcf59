/**
 * Writes a zip archive as a stream. The archive has no zip64, so the caller keeps the files below 4 GiB in all.
 *
 * `yazl` takes 300 ms of CPU in place of 175 ms for a sheet of 49 MB, and a `copy` to a workbook about 8 % more.
 */
import { Buffer } from "node:buffer";
import { constants, crc32, deflateRawSync } from "node:zlib";

export type ZipPart = {
  /** ASCII. */
  readonly name: string;
  readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
};

type Sizes = { checksum: number; packedBytes: number; bytes: number };

const VERSION = 20;
/** The checksum and the sizes follow the data. */
const HAS_DESCRIPTOR = 0x08;
const DEFLATED = 8;
/** 1980-01-01, so that the same rows give the same bytes. */
const FIRST_DATE = 0x21;
/** An empty block that ends a deflate stream. */
const LAST_BLOCK = Buffer.of(0x03, 0x00);
/** Each part is packed alone and ends on a byte, so that the results can be joined. */
const JOINABLE = { level: 4, finishFlush: constants.Z_SYNC_FLUSH };

/** The caller can free each result. */
export async function* writeZip(parts: Iterable<ZipPart>): AsyncGenerator<Uint8Array> {
  const directory: Buffer[] = [];
  let at = 0;
  for (const { name, content } of parts) {
    const sizes: Sizes = { checksum: 0, packedBytes: 0, bytes: 0 };
    const header = Buffer.concat([uint32(0x04034b50), describe(name, sizes), Buffer.from(name)]);
    const headerBytes = header.length;
    yield header;
    for await (const bytes of content) {
      if (bytes.length === 0) continue;
      const packed = deflateRawSync(bytes, JOINABLE);
      sizes.checksum = crc32(bytes, sizes.checksum);
      sizes.bytes += bytes.length;
      sizes.packedBytes += packed.length;
      yield packed;
    }
    sizes.packedBytes += LAST_BLOCK.length;
    const descriptor = uint32(0x08074b50, sizes.checksum, sizes.packedBytes, sizes.bytes);
    yield Buffer.concat([LAST_BLOCK, descriptor]);
    // The zeros are the length of a comment, the disk, and two kinds of attributes.
    directory.push(Buffer.concat([
      uint32(0x02014b50),
      uint16(VERSION),
      describe(name, sizes),
      uint16(0, 0, 0),
      uint32(0, at),
      Buffer.from(name),
    ]));
    at += headerBytes + sizes.packedBytes + descriptor.length;
  }
  const entries = Buffer.concat(directory);
  const counts = uint16(0, 0, directory.length, directory.length);
  yield Buffer.concat([entries, uint32(0x06054b50), counts, uint32(entries.length, at), uint16(0)]);
}

/** The fields that the header of a file and its entry in the directory share. */
function describe(name: string, { checksum, packedBytes, bytes }: Sizes): Buffer {
  return Buffer.concat([
    uint16(VERSION, HAS_DESCRIPTOR, DEFLATED, 0, FIRST_DATE),
    uint32(checksum, packedBytes, bytes),
    uint16(name.length, 0),
  ]);
}

function uint16(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(2 * values.length);
  values.forEach((value, i) => bytes.writeUint16LE(value, 2 * i));
  return bytes;
}

function uint32(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  values.forEach((value, i) => bytes.writeUint32LE(value, 4 * i));
  return bytes;
}
