/** The parts of a workbook, unpacked as they are read. */
import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";
import { isSupported, type ZipEntry, ZipReader } from "../zip/zip_reader.ts";

export function damaged(cause: string): FileError {
  return new FileError(`is not a complete Excel workbook (${cause}); copy or save it again`);
}

export class Archive {
  /** By name in lower case. */
  readonly #entries: ReadonlyMap<string, ZipEntry>;

  private constructor(private readonly zip: ZipReader) {
    this.#entries = new Map(
      zip.entries.map((entry) => [keyOf(Buffer.from(entry.fileNameRaw).toString()), entry]),
    );
  }

  /** Throws FileError. */
  static async open(file: ReadableFile): Promise<Archive> {
    return new Archive(await ZipReader.open(file, damaged));
  }

  /** Differs between archives. */
  get checksum(): number {
    return crc32([...this.#entries.values()].map((entry) => entry.crc32).join());
  }

  has(part: string): boolean {
    return this.#entries.has(keyOf(part));
  }

  /** Throws FileError before the first bytes if the part would unpack to more than `maxBytes`. */
  async *read(part: string, maxBytes: number): AsyncGenerator<Buffer> {
    const entry = this.#entries.get(keyOf(part));
    if (entry === undefined) throw damaged(`it lacks ${part}`);
    checkEntry(part, entry, maxBytes);
    yield* this.zip.read(entry, part);
  }
}

function keyOf(part: string): string {
  return part.replaceAll("\\", "/").replace(/^\//, "").toLowerCase();
}

function checkEntry(part: string, entry: ZipEntry, maxBytes: number): void {
  const { compressionMethod, compressedSize, uncompressedSize } = entry;
  if (entry.isEncrypted()) throw new FileError("is an encrypted zip archive; unpack it");
  if (!isSupported(entry)) {
    throw damaged(`${part} has the compression method ${compressionMethod}`);
  }
  const { gzipRatio, workbookFreeBytes } = STEP_LIMITS;
  const limit = Math.min(maxBytes, Math.max(workbookFreeBytes, gzipRatio * compressedSize));
  if (uncompressedSize <= limit) return;
  throw new FileError({
    text:
      `unpacks to ${uncompressedSize} bytes in ${part}; the limit is ${limit}; split it, or save it as CSV`,
    cause: "unpacked_too_large",
  });
}
