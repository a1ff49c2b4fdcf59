/** The parts of a zip archive, unpacked as they are read. */
/// <reference path="./packages.d.ts" />
import { Buffer } from "node:buffer";
import { crc32, createInflateRaw } from "node:zlib";
import yauzl, { type Entry, type ZipFile } from "yauzl";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";

const KIB = 1_024;
const READ_BYTES = 1_024 * KIB;
/** It can unpack to a thousand times as much. */
const PIECE_BYTES = 8 * KIB;
const STORED = 0;
const DEFLATED = 8;

export function damaged(cause: string): FileError {
  return new FileError(`is not a complete Excel workbook (${cause}); copy or save it again`);
}

export class Archive {
  private constructor(
    private readonly file: WindowedFile,
    private readonly zip: ZipFile,
    /** By name in lower case. */
    private readonly entries: ReadonlyMap<string, Entry>,
  ) {}

  /** Throws FileError. */
  static async open(given: ReadableFile): Promise<Archive> {
    const size = await given.readSize();
    const file = new WindowedFile(given, size);
    const entries = new Map<string, Entry>();
    const zip = await file.guard(async () => {
      const options = { autoClose: false, decodeStrings: false };
      const zip = await yauzl.fromRandomAccessReaderPromise(file, size, options);
      if (zip.entryCount > STEP_LIMITS.workbookParts) {
        throw new FileError(
          `is a zip archive of more than ${STEP_LIMITS.workbookParts} files; unpack it`,
        );
      }
      for await (const entry of zip.eachEntry()) {
        entries.set(keyOf(Buffer.from(entry.fileNameRaw).toString()), entry);
      }
      return zip;
    });
    return new Archive(file, zip, entries);
  }

  /** Differs between archives. */
  get checksum(): number {
    return crc32([...this.entries.values()].map((entry) => entry.crc32).join());
  }

  has(part: string): boolean {
    return this.entries.has(keyOf(part));
  }

  /** Throws FileError before the first bytes if the part would unpack to more than `maxBytes`. */
  async *read(part: string, maxBytes: number): AsyncGenerator<Buffer> {
    const entry = this.entries.get(keyOf(part));
    if (entry === undefined) throw damaged(`it lacks ${part}`);
    checkEntry(part, entry, maxBytes);
    const { fileDataStart } = await this.file.guard(() =>
      this.zip.readLocalFileHeaderPromise(entry, { minimal: true })
    );
    const pieces = this.file.pieces(fileDataStart, entry.compressedSize);
    let size = 0;
    let checksum = 0;
    for await (const bytes of entry.compressionMethod === STORED ? pieces : inflate(pieces)) {
      size += bytes.length;
      if (size > entry.uncompressedSize) throw damaged(`${part} is larger than it states`);
      checksum = crc32(bytes, checksum);
      yield bytes;
    }
    if (checksum !== entry.crc32) throw damaged(`the checksum of ${part} is wrong`);
  }
}

function keyOf(part: string): string {
  return part.replaceAll("\\", "/").replace(/^\//, "").toLowerCase();
}

function checkEntry(part: string, entry: Entry, maxBytes: number): void {
  const { compressionMethod, compressedSize, uncompressedSize } = entry;
  if (entry.isEncrypted()) throw new FileError("is an encrypted zip archive; unpack it");
  if (compressionMethod !== STORED && compressionMethod !== DEFLATED) {
    throw damaged(`${part} has the compression method ${compressionMethod}`);
  }
  const { gzipRatio, workbookFreeBytes } = STEP_LIMITS;
  const limit = Math.min(maxBytes, Math.max(workbookFreeBytes, gzipRatio * compressedSize));
  if (uncompressedSize <= limit) return;
  throw new FileError({
    text:
      `unpacks to ${uncompressedSize} bytes in ${part}; the limit is ${limit}; split it, or save it as CSV`,
    code: "unpacked_too_large",
  });
}

/** A stream would read ahead, also after the transport has released the file. */
async function* inflate(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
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
