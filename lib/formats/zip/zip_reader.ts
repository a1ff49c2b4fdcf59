/** The files of a zip archive, unpacked as they are read. */
/// <reference path="../xlsx/packages.d.ts" />
import { Buffer, isUtf8 } from "node:buffer";
import { crc32, createInflateRaw } from "node:zlib";
import yauzl, { type Entry, type ZipFile } from "yauzl";
import { STEP_LIMITS } from "../../base/mod.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";

const KIB = 1_024;
const READ_BYTES = 1_024 * KIB;
/** Compressed bytes per read. A piece is small, since it can unpack to a thousand times its size. */
const PIECE_BYTES = 8 * KIB;
const STORED = 0;
const DEFLATED = 8;
const UTF8_FLAG = 0x800;
const TYPE_BITS = 0o170000;
const LINK_TYPE = 0o120000;
const END_SIGNATURE = "PK\x05\x06";
/** The size of the record that ends an archive. Its last field is the length of the comment that follows. */
const END_BYTES = 22;
/** The longest comment, and as much padding. */
const TAIL_BYTES = 128 * KIB;

export type ZipEntry = Entry;

/** Returns the error for an archive with this fault. */
type Damaged = (cause: string) => FileError;

export class ZipReader {
  private constructor(
    private readonly file: WindowedFile,
    private readonly zip: ZipFile,
    readonly entries: readonly ZipEntry[],
    private readonly damaged: Damaged,
  ) {}

  /** Throws FileError. */
  static async open(given: ReadableFile, damaged: Damaged): Promise<ZipReader> {
    const size = await given.readSize();
    const file = new WindowedFile(given, size);
    const end = await file.findEnd();
    return await file.guard(async () => {
      const options = { autoClose: false, decodeStrings: false };
      const zip = await yauzl.fromRandomAccessReaderPromise(file, end, options);
      if (zip.entryCount > STEP_LIMITS.workbookParts) {
        throw new FileError(
          `is a zip archive of more than ${STEP_LIMITS.workbookParts} files; unpack it`,
        );
      }
      return new ZipReader(file, zip, await Array.fromAsync(zip.eachEntry()), damaged);
    });
  }

  /** The entry must be supported and not encrypted. Throws FileError, for a wrong checksum after the last bytes. */
  async *read(entry: ZipEntry, name: string): AsyncGenerator<Buffer> {
    const { damaged } = this;
    const { fileDataStart } = await this.file.guard(() =>
      this.zip.readLocalFileHeaderPromise(entry, { minimal: true })
    );
    const pieces = this.file.pieces(fileDataStart, entry.compressedSize);
    const parts = entry.compressionMethod === STORED ? pieces : inflate(pieces, damaged);
    let size = 0;
    let checksum = 0;
    for await (const bytes of parts) {
      size += bytes.length;
      if (size > entry.uncompressedSize) throw damaged(`${name} is larger than it states`);
      checksum = crc32(bytes, checksum);
      yield bytes;
    }
    if (checksum !== entry.crc32) throw damaged(`the checksum of ${name} is wrong`);
  }
}

export function isSupported({ compressionMethod }: ZipEntry): boolean {
  return compressionMethod === STORED || compressionMethod === DEFLATED;
}

/** The content of a symbolic link is the path of its target. */
export function isLink({ externalFileAttributes }: ZipEntry): boolean {
  return ((externalFileAttributes >>> 16) & TYPE_BITS) === LINK_TYPE;
}

/** Many programs write UTF-8 without the flag for it. Other names are in code page 437, or in an extra field. */
export function nameOf({ fileNameRaw, generalPurposeBitFlag, extraFields }: ZipEntry): string {
  const raw = Buffer.from(fileNameRaw);
  const flags = generalPurposeBitFlag | (isUtf8(raw) ? UTF8_FLAG : 0);
  return yauzl.getFileNameLowLevel(flags, raw, extraFields, false);
}

/** A stream would read ahead, also after the transport has released the file. */
async function* inflate(pieces: AsyncIterable<Buffer>, damaged: Damaged): AsyncGenerator<Buffer> {
  const stream = createInflateRaw({ chunkSize: 64 * KIB });
  const unpacked: Buffer[] = [];
  let failure: Error | undefined;
  let wake = (): void => {};
  stream.on("data", (bytes: Buffer) => unpacked.push(bytes));
  const ended = new Promise<void>((resolve) => {
    stream.on("end", resolve).on("error", (error) => {
      failure = error;
      wake();
      resolve();
    });
  });
  try {
    for await (const piece of pieces) {
      await new Promise<void>((resolve) => stream.write(piece, wake = () => resolve()));
      if (failure !== undefined) break;
      yield* unpacked.splice(0);
    }
    stream.end();
    await ended;
    if (failure !== undefined) throw damaged(failure.message);
    yield* unpacked;
  } finally {
    stream.destroy();
  }
}

/** Small reads share one request. */
class WindowedFile extends yauzl.RandomAccessReader {
  #window: { readonly at: number; readonly bytes: Buffer } = { at: 0, bytes: Buffer.alloc(0) };
  #transportError: unknown;

  constructor(private readonly file: ReadableFile, private readonly size: number) {
    super();
  }

  override read(
    target: Uint8Array,
    offset: number,
    length: number,
    position: number,
    done: (error: unknown, count?: number) => void,
  ): void {
    this.#read(position, length).then((bytes) => {
      target.set(bytes, offset);
      done(null, bytes.length);
    }, (error: unknown) => done(this.#transportError = error));
  }

  /** Returns the size without the bytes after the archive, such as padding or a line break, which the library refuses. */
  async findEnd(): Promise<number> {
    const start = Math.max(0, this.size - TAIL_BYTES);
    const tail = await this.#read(start, this.size - start);
    const at = tail.lastIndexOf(END_SIGNATURE, -END_BYTES);
    if (at < 0 || at + END_BYTES > tail.length) return this.size;
    return Math.min(this.size, start + at + END_BYTES + tail.readUInt16LE(at + END_BYTES - 2));
  }

  async *pieces(start: number, length: number): AsyncGenerator<Buffer> {
    for (let done = 0; done < length; done += PIECE_BYTES) {
      yield await this.#read(start + done, Math.min(PIECE_BYTES, length - done));
    }
  }

  /** Tells the errors of the library from those of the transport. */
  async guard<T>(task: () => Promise<T>): Promise<T> {
    try {
      return await task();
    } catch (error) {
      if (error instanceof FileError || error === this.#transportError) throw error;
      throw new FileError(
        "is a zip archive or an Excel workbook whose end is missing or damaged; copy it again",
      );
    }
  }

  async #read(at: number, count: number): Promise<Buffer> {
    const { at: start, bytes } = this.#window;
    if (at >= start && at + count <= start + bytes.length) {
      return bytes.subarray(at - start, at - start + count);
    }
    const length = Math.min(this.size - at, Math.max(count, READ_BYTES));
    this.#window = { at, bytes: length > 0 ? await this.file.read(at, length) : Buffer.alloc(0) };
    return this.#window.bytes.subarray(0, count);
  }
}
