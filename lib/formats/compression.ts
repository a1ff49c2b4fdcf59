/** gzip and zstd, in and out. */
import { Buffer } from "node:buffer";
import type { Transform } from "node:stream";
import { promisify } from "node:util";
import * as zlib from "node:zlib";
import { STEP_LIMITS } from "../base/mod.ts";
import { cutMessage, FileError } from "./file_text.ts";

/** Returns about `count` further bytes; none at the end. */
export type Read = (count: number) => Promise<Buffer>;

/** A compressed file ends early or is damaged. Everything before that was read. */
export class BrokenCompressionError extends FileError {}

export type Compression = "gzip" | "zstd";

const KIB = 1_024;
const CHUNKS = { chunkSize: 64 * KIB };

export const COMPRESSIONS: Readonly<
  Record<Compression, {
    readonly extension: string;
    /** Matches the first 4 bytes in hex. */
    readonly magic: RegExp;
    /** One member or frame. Several in a row are a valid file. */
    readonly pack: (bytes: Uint8Array) => Promise<Buffer>;
    readonly unpacker: () => Transform;
    /** Pieces that unpack to at most 4 MiB each. */
    readonly pieces: (read: Read) => AsyncGenerator<Buffer>;
  }>
> = {
  gzip: {
    extension: ".gz",
    magic: /^1f8b08/,
    pack: (bytes) => promisify(zlib.gzip)(bytes, CHUNKS),
    unpacker: () => zlib.createGunzip(CHUNKS),
    async *pieces(read) {
      for (let bytes; (bytes = await read(64 * KIB)).length > 0;) {
        for (let at = 0; at < bytes.length; at += 4 * KIB) yield bytes.subarray(at, at + 4 * KIB);
      }
    },
  },
  zstd: {
    extension: ".zst",
    magic: /^(28b52ffd|5.2a4d18)/,
    pack: (bytes) => promisify(zlib.zstdCompress)(bytes, CHUNKS),
    unpacker: () => zlib.createZstdDecompress(CHUNKS),
    pieces: zstdBlocks,
  },
};

const NAMES = Object.keys(COMPRESSIONS) as Compression[];

export function compressionOfBytes(head: Buffer): Compression | undefined {
  return NAMES.find((name) => COMPRESSIONS[name].magic.test(head.toString("hex", 0, 4)));
}

export function compressionOfName(path: string): Compression | undefined {
  return /\.gz$/i.test(path) ? "gzip" : /\.zstd?$/i.test(path) ? "zstd" : undefined;
}

export function withoutCompression(path: string): string {
  return path.replace(/\.(gz|zstd?)$/i, "");
}

/** The returned function throws FileError. */
export function unpack(name: Compression, read: Read): Read {
  const [stream, pieces] = [COMPRESSIONS[name].unpacker(), COMPRESSIONS[name].pieces(read)];
  const unpacked: Buffer[] = [];
  let [packedBytes, unpackedBytes, isEnded] = [0, 0, false];
  let failure: Error | undefined;
  let wake = () => {};
  stream.on("data", (chunk: Buffer) => unpacked.push(chunk));
  stream.on("error", ({ message }) => {
    failure = broken(name, message);
    wake();
  });
  stream.on("end", () => {
    isEnded = true;
    wake();
  });
  return async (count) => {
    while (unpacked.length === 0 && !isEnded) {
      if (failure !== undefined) throw failure;
      const { done, value: bytes } = await pieces.next();
      if (isEnded) break;
      await new Promise<void>((resolve) => {
        wake = resolve;
        if (done) return void stream.end();
        packedBytes += bytes.length;
        stream.write(bytes, () => resolve());
      });
    }
    let taken = 0;
    const firstLeft = unpacked.findIndex(({ length }) => (taken += length) - length >= count);
    const bytes = Buffer.concat(unpacked.splice(0, firstLeft < 0 ? Infinity : firstLeft));
    unpackedBytes += bytes.length;
    const { gzipRatio, gzipFreeBytes } = STEP_LIMITS;
    if (unpackedBytes > Math.max(gzipFreeBytes, gzipRatio * packedBytes)) {
      throw new FileError({
        text:
          `unpacks to more than ${gzipRatio} times its size, which is the limit; unpack it yourself`,
        cause: "unpacked_too_large",
      });
    }
    return bytes;
  };
}

/** The parts of what `bytes` unpack to. Throws FileError. */
export async function* unpackBytes(name: Compression, bytes: Buffer): AsyncGenerator<Buffer> {
  let at = 0;
  const read = unpack(name, (count) => Promise.resolve(bytes.subarray(at, at += count)));
  for (let part; (part = await read(256 * KIB)).length > 0;) yield part;
}

function broken(name: Compression, cause: string): FileError {
  return new BrokenCompressionError(
    cutMessage(`is not a complete ${name} file (${cause}); copy it again`),
  );
}

/**
 * Follows the frames and blocks of RFC 8878. `node:zlib` drops what follows a frame within one write, and
 * takes a cut frame for a complete one.
 */
async function* zstdBlocks(read: Read): AsyncGenerator<Buffer> {
  let buffer: Buffer = Buffer.alloc(0);
  const has = async (count: number) => {
    while (buffer.length < count) {
      const bytes = await read(256 * KIB);
      if (bytes.length === 0) return false;
      buffer = Buffer.concat([buffer, bytes]);
    }
    return true;
  };
  const peek = async (count: number) => {
    if (!await has(count)) throw broken("zstd", "unexpected end of file");
    return buffer.subarray(0, count);
  };
  const take = async (count: number) => {
    const bytes = await peek(count);
    buffer = buffer.subarray(count);
    return bytes;
  };
  while (await has(1)) {
    const head = await peek(8);
    if (head.readUint32LE() >>> 4 === 0x184d2a5) {
      for (let rest = 8 + head.readUint32LE(4); rest > 0; rest -= 64 * KIB) {
        await take(Math.min(rest, 64 * KIB));
      }
      continue;
    }
    if (head.readUint32LE() !== 0xfd2fb528) throw broken("zstd", "unknown frame");
    const flags = head[4] as number;
    const isSingle = (flags & 0x20) !== 0;
    const sizeBytes = flags >> 6 === 0 ? Number(isSingle) : 1 << (flags >> 6);
    let headBytes = 5 + Number(!isSingle) + (1 << (flags & 3) >> 1) + sizeBytes;
    for (let isLast = false; !isLast; headBytes = 0) {
      const block = (await peek(headBytes + 3)).readUintLE(headBytes, 3);
      isLast = (block & 1) === 1;
      const contentBytes = (block >> 1 & 3) === 1 ? 1 : block >> 3;
      yield await take(headBytes + 3 + contentBytes + (isLast ? flags & 4 : 0));
    }
  }
}
