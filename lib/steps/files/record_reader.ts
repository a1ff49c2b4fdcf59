import { NO_BYTES, RECORD_LIMITS, STEP_LIMITS } from "../../base/mod.ts";
import { StepUnavailableError } from "../step.ts";
import {
  type FileFormat,
  type FilePayload,
  hasOnlyReturns,
  isBlank,
  trimNewline,
} from "./file_formats.ts";
import type { OpenFile } from "./open_file.ts";

const READ_BYTES = STEP_LIMITS.pushBytes / 4;
/** Leaves room for the other fields of the record. */
const MAX_BYTES = RECORD_LIMITS.recordBytes - RECORD_LIMITS.headBytes;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];
const UTF16_MARKS = [[0xff, 0xfe], [0xfe, 0xff]];

export type FileRecord = FilePayload & {
  /** Position in the file behind the record. */
  readonly end: number;
};

/** Reads the records of a file. It can grow meanwhile. */
export class RecordReader {
  /** Bytes of the file from `#offset` on. Empty while there is nothing to read. */
  #buffer: Uint8Array = NO_BYTES;
  #length = 0;
  #offset: number;
  #decode: ((line: Uint8Array) => FilePayload) | undefined;

  /** Starts at `offset`, which is 0 or the end of a record. */
  constructor(readonly file: OpenFile, private readonly format: FileFormat, offset: number) {
    this.#offset = offset;
  }

  /** Position behind the last record. */
  get offset(): number {
    return this.#offset;
  }

  /** Position behind what was read from the file. */
  get readTo(): number {
    return this.#offset + this.#length;
  }

  /** The next records whose end is in the file; none at the end of the file. */
  async read(): Promise<FileRecord[]> {
    this.#decode ??= await this.#start();
    if (this.#decode === undefined) return [];
    for (;;) {
      const start = this.#offset;
      const records = this.#takeRecords(this.#decode);
      if (records.length > 0) return records;
      // Empty lines are no records.
      const isProgress = this.#offset > start;
      if (!isProgress && !await this.#fill()) return [];
    }
  }

  /** The bytes behind the last newline as a record, if there are any. */
  readRest(): FileRecord[] {
    const line = this.#buffer.slice(0, this.#length);
    this.#offset += this.#length;
    this.#length = 0;
    if (isBlank(line) || this.#decode === undefined) return [];
    return [{ ...this.#decode(trimNewline(line)), end: this.#offset }];
  }

  /** Reads the header. Returns undefined if it is not complete yet. */
  async #start(): Promise<((line: Uint8Array) => FilePayload) | undefined> {
    const start = await this.#checkEncoding();
    if (!this.format.hasHeader) {
      this.#offset = Math.max(this.#offset, start);
      return this.format.decoder(NO_BYTES);
    }
    const header = new Uint8Array(READ_BYTES);
    const length = await this.file.read(start, header);
    const end = this.format.findEnd(header.subarray(0, length), 0);
    if (end < 0 && hasOnlyReturns(header.subarray(0, length))) {
      throw new StepUnavailableError(
        `${this.file.path}: lines end with CR; convert them to LF or CRLF`,
      );
    }
    if (end < 0 && length < READ_BYTES) return undefined;
    if (end < 0) {
      throw new StepUnavailableError(`${this.file.path}: the first row is not a list of columns`);
    }
    this.#offset = Math.max(this.#offset, start + end);
    return this.format.decoder(trimNewline(header.subarray(0, end)));
  }

  /** Returns where the text begins. */
  async #checkEncoding(): Promise<number> {
    const head = new Uint8Array(BYTE_ORDER_MARK.length);
    await this.file.read(0, head);
    const startsWith = (mark: readonly number[]) => mark.every((byte, i) => byte === head[i]);
    if (!UTF16_MARKS.some(startsWith)) return startsWith(BYTE_ORDER_MARK) ? head.length : 0;
    throw new StepUnavailableError(`${this.file.path} is UTF-16; convert it to UTF-8`);
  }

  /** Returns false at the end of the file. */
  async #fill(): Promise<boolean> {
    if (this.#length === this.#buffer.length) this.#grow();
    const free = this.#buffer.subarray(this.#length);
    const count = await this.file.read(this.#offset + this.#length, free);
    this.#length += count;
    // A file that is only followed costs no memory.
    if (this.#length === 0) this.#buffer = NO_BYTES;
    return count > 0;
  }

  #grow(): void {
    if (this.#length > MAX_BYTES) {
      throw new StepUnavailableError(
        `${this.file.path}: the record at byte ${this.#offset} is larger than ${MAX_BYTES} bytes`,
      );
    }
    const size = Math.min(Math.max(READ_BYTES, 2 * this.#buffer.length), MAX_BYTES + 1);
    const larger = new Uint8Array(size);
    larger.set(this.#buffer);
    this.#buffer = larger;
  }

  #takeRecords(decode: (line: Uint8Array) => FilePayload): FileRecord[] {
    const bytes = this.#buffer.subarray(0, this.#length);
    const ends: number[] = [];
    for (let end = 0; ends.length < STEP_LIMITS.pushRecords;) {
      end = this.format.findEnd(bytes, end);
      if (end < 0) break;
      ends.push(end);
    }
    const taken = ends.at(-1) ?? 0;
    // The buffer is reused, so the records are views of a copy.
    const copy = bytes.slice(0, taken);
    const records = ends.flatMap((end, i) => {
      const line = trimNewline(copy.subarray(ends[i - 1] ?? 0, end));
      return isBlank(line) ? [] : [{ ...decode(line), end: this.#offset + end }];
    });
    this.#buffer.copyWithin(0, taken, this.#length);
    this.#length -= taken;
    this.#offset += taken;
    return records;
  }
}
