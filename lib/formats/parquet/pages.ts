/** The pages of one column of a row group, decoded one at a time. */
import { brotliDecompressSync, crc32, gunzipSync, zstdDecompressSync } from "node:zlib";
import type { Compressors } from "hyparquet";
import { decompressPage } from "hyparquet/src/datapage.js";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Chunk } from "./footer.ts";
import { failDamaged, GroupError } from "./group_error.ts";
import { DictionaryCells, PageCells } from "./page_cells.ts";
import { type PageHeader, readPageHeader } from "./page_header.ts";
import { type Column, decodePage, NO_LEVELS, plainValues } from "./page_values.ts";
import { ThriftReader } from "./thrift.ts";

export type Page =
  & {
    /** The number of values, including nulls and empty lists. */
    readonly count: number;
    /** Empty if every level is 0. */
    readonly definitions: Uint16Array;
    readonly repetitions: Uint16Array;
    /** The memory that only this page uses. */
    readonly buffers: readonly ArrayBufferView[];
  }
  & (
    /** Nulls have no value and no index. */
    | { readonly values: PageCells; readonly indexes: undefined }
    | { readonly values: DictionaryCells; readonly indexes: Uint32Array }
  );

/** What the columns of a row group share. */
export type GroupSource = {
  readonly compressors: Compressors;
  readonly read: (at: number, count: number) => Promise<Uint8Array>;
  /** Bytes that are read at once. */
  readonly readBytes: number;
  /** Counts the memory of a page that replaces another. Throws GroupError. */
  readonly reserve: (bytes: number) => void;
};

const upTo = (length: number) => ({ maxOutputLength: length + 1, chunkSize: Math.max(64, length) });

/** Views of a Node Buffer are several times slower. */
export function plain({ buffer, byteOffset, length }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, length);
}

export async function loadCompressors(hasLz4: boolean): Promise<Compressors> {
  return {
    ...hasLz4 && (await import("hyparquet-compressors")).compressors,
    GZIP: (bytes, length) => plain(gunzipSync(bytes, upTo(length))),
    ZSTD: (bytes, length) => plain(zstdDecompressSync(bytes, upTo(length))),
    BROTLI: (bytes, length) => plain(brotliDecompressSync(bytes, upTo(length))),
  };
}

/** A header can have the least and the greatest value of its page. */
const HEADER_BYTES = 16 * 1024;
const MAX_HEADER_BYTES = 16 * 1024 ** 2;

export class ChunkPages {
  /** Where the next page or its header starts. */
  #at: number;
  /** Bytes from `#at` on that `next` has lacked. */
  #neededBytes = 0;
  #header: PageHeader | undefined;
  #dictionary: DictionaryCells | undefined;
  #pageBytes = 0;

  /** `bytes`: those of the file from `bytesAt` on that are in memory. */
  constructor(
    private readonly chunk: Chunk,
    private readonly column: Column,
    private readonly source: GroupSource,
    private bytes: Uint8Array,
    private bytesAt: number,
  ) {
    this.#at = chunk.start;
  }

  get isAtEnd(): boolean {
    return this.#header === undefined && !(this.#at < this.chunk.end);
  }

  /** Undefined at the end, or if it needs `fetch`. Throws GroupError. */
  next(): Page | undefined {
    while (!this.isAtEnd) {
      const header = this.#header ??= this.#readHeader();
      if (header === undefined || !this.#has(header.size)) return undefined;
      const start = this.#at - this.bytesAt;
      this.#at += header.size;
      this.#header = undefined;
      const page = this.#decode(header, this.bytes.subarray(start, start + header.size));
      if (page !== undefined) return page;
    }
    return undefined;
  }

  /** Throws GroupError, and the errors of `read`. */
  async fetch(): Promise<void> {
    const { read, readBytes } = this.source;
    const count = Math.min(this.chunk.end - this.#at, Math.max(this.#neededBytes, readBytes));
    this.bytes = await read(this.#at, count);
    this.bytesAt = this.#at;
    if (this.bytes.length < count) failDamaged("the file ends within it");
  }

  #has(count: number): boolean {
    this.#neededBytes = count;
    return Math.min(this.#at + count, this.chunk.end) <= this.bytesAt + this.bytes.length;
  }

  #readHeader(): PageHeader | undefined {
    if (!this.#has(HEADER_BYTES)) return undefined;
    const input = new ThriftReader(this.bytes, this.#at - this.bytesAt);
    let header: PageHeader | undefined;
    try {
      header = readPageHeader(input);
    } catch {
      if (!this.#has(MAX_HEADER_BYTES)) return undefined;
    }
    this.#at = this.bytesAt + input.at;
    if (header === undefined || !isPossible(header, this.chunk.end - this.#at)) {
      throw new GroupError("the header of a page is damaged");
    }
    const isData = header.kind === "data" || header.kind === "data2";
    const bytes = Math.max(header.size, header.fullSize) + 8 * header.count;
    this.source.reserve(bytes - (isData ? this.#pageBytes : 0));
    if (isData) this.#pageBytes = bytes;
    return header;
  }

  /** Undefined unless it is a data page with values. */
  #decode(header: PageHeader, bytes: Uint8Array): Page | undefined {
    const { column, chunk: { codec }, source: { compressors } } = this;
    const { kind, count, crc } = header;
    if (crc !== undefined && (crc32(bytes) | 0) !== crc) failDamaged("its checksum is wrong");
    const buffers: ArrayBufferView[] = [];
    const unpack = (bytes: Uint8Array, length: number): Uint8Array => {
      const unpacked = decompressPage(bytes, length, codec as never, compressors);
      if (unpacked.buffer !== bytes.buffer) buffers.push(unpacked);
      return unpacked;
    };
    try {
      if (kind === "dictionary") {
        const values = plainValues(unpack(bytes, header.fullSize), column, count);
        this.#dictionary = new DictionaryCells(values, column);
      }
      if (kind === "dictionary" || kind === "other" || count === 0) return undefined;
      const { definitions, repetitions, values, indexes } = decodePage(
        bytes,
        header,
        column,
        unpack,
      );
      buffers.push(definitions, repetitions, indexes ?? NO_LEVELS);
      if (indexes === undefined) {
        const cells = new PageCells(values, column);
        return { count, definitions, repetitions, buffers, values: cells, indexes };
      }
      const dictionary = this.#dictionary ?? new DictionaryCells([], column);
      return { count, definitions, repetitions, buffers, values: dictionary, indexes };
    } catch (error) {
      // The library throws all kinds of errors for damaged input.
      throw new GroupError(`a page cannot be decoded (${(error as Error).message})`);
    }
  }
}

function isPossible({ size, fullSize, count }: PageHeader, restBytes: number): boolean {
  return size >= 0 && size <= restBytes && fullSize >= 0 && count >= 0;
}

/** Counts the pages of a row group that are in memory together. */
export function pageBudget(): GroupSource["reserve"] {
  const { parquetPageBytes: limit } = STEP_LIMITS;
  let used = 0;
  return (bytes) => {
    if ((used += bytes) <= limit) return;
    throw new GroupError(
      `one page of each column takes ${used} bytes or more; the limit is ${limit}; write the file ` +
        "with smaller pages or row groups",
    );
  };
}
