import type { Buffer } from "node:buffer";
import type { Clock, Millis } from "../../../base/mod.ts";
import type { Mark, ReadableFile, RecordReader, Records } from "../../../formats/input.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { readRest } from "../file_reading.ts";
import { FILE_LIMITS } from "../limits.ts";
import { reachesMark, readerAtMark, skipExisting } from "../resume_reader.ts";
import {
  type Backlog,
  type Cursor,
  handleOf,
  HEAD_BYTES,
  type LogFile,
  type ReadTask,
  startsWith,
} from "./core/mod.ts";
import type { HeldFile } from "./held_file.ts";

export type LogReaderOptions = {
  readonly open: (file: ReadableFile, detected: string | undefined) => Promise<RecordReader>;
  readonly optionsChecksum: number;
  /** Bytes at the end of what `since: latest` skips that are parsed, since a record can start in them. */
  readonly parsedBytes: number;
  readonly onSkipped: () => void;
  readonly clock: Clock;
  /** The logs of the source, which share the rate at which files are compared again. */
  readonly logCount: () => number;
  readonly onContinuedLine: () => void;
};

/** The result of one read. */
export type Batch = {
  readonly records: Records;
  readonly pathTypes?: string | undefined;
  /** Behind all that was read. */
  readonly cursor: Cursor;
  readonly backlog: Backlog;
};

/**
 * Reads one file of a log, only as far as the follower has seen it: later bytes can be those of the next file
 * after a truncation. Throws FileError and FileChangedError.
 */
export class LogReader implements ReadableFile {
  #reader: RecordReader | undefined;
  #checkedAt: Millis;
  #hasFailed = false;

  constructor(
    private readonly held: HeldFile,
    private file: LogFile,
    private readonly options: LogReaderOptions,
  ) {
    this.#checkedAt = options.clock.monotonic();
  }

  /** False once the file is another one, or the buffered text may no longer be in it. */
  canContinue(file: LogFile): boolean {
    return !this.#hasFailed && handleOf(file) === this.held.handle;
  }

  async next(task: ReadTask): Promise<Batch> {
    this.#hasFailed = true;
    const batch = await this.#next(task);
    this.#hasFailed = false;
    return batch;
  }

  async #next({ kind, file, ending }: ReadTask): Promise<Batch> {
    if (kind === "file") await this.#prepare(file);
    const reader = this.#reader;
    if (reader === undefined) throw new FileChangedError();
    const { offset } = reader.mark;
    const records = kind === "rest" ? readRest(reader, ending) : await reader.read(ending);
    const { mark, waitsFor, pathTypes } = reader;
    const isAtCursor = mark.offset === offset && offset === file.cursor.mark.offset;
    const cursor: Cursor = {
      mark,
      openBytes: isAtCursor ? file.cursor.openBytes : records.openBytesAt(records.length - 1),
      detected: reader.detected ?? file.cursor.detected,
      failedOptions: records.hasErrors ? this.options.optionsChecksum : file.cursor.failedOptions,
    };
    const isAtEnd = kind === "file" && reader.isPlain && mark.offset >= file.info.size;
    const isWaiting = waitsFor !== "" || reader.detected === undefined;
    let backlog: Backlog = { kind: records.length > 0 && !isAtEnd ? "unread" : "none" };
    if (records.length === 0 && isWaiting && ending !== "final" && kind === "file" && !isAtEnd) {
      backlog = { kind: "partial", waitsFor, ending };
    }
    return { records, pathTypes, cursor, backlog };
  }

  async read(at: number, count: number): Promise<Buffer> {
    const { info: { size }, fingerprint, isCompressed } = this.file;
    const end = Math.max(at, Math.min(at + count, size));
    const isInHead = fingerprint !== undefined && !isCompressed && at < fingerprint.length;
    const start = isInHead ? 0 : at;
    const length = Math.max(end, isInHead ? fingerprint.length : 0) - start;
    const bytes = await this.held.read(start, length);
    if (bytes.length < length || (isInHead && !startsWith(bytes, fingerprint))) {
      throw new FileChangedError();
    }
    return bytes.subarray(at - start, end - start);
  }

  readSize(): Promise<number> {
    return Promise.resolve(this.file.info.size);
  }

  async #prepare(file: LogFile): Promise<void> {
    const { open, onContinuedLine, onSkipped, parsedBytes } = this.options;
    const { cursor, skipBytes } = file;
    const hasGrown = file.info.size !== this.file.info.size;
    this.file = file;
    const old = this.#reader;
    const canGrow = old?.detected !== undefined && !old.isCompressed && cursor.openBytes === 0;
    if (old !== undefined && !hasGrown) return;
    if (canGrow) return await this.#checkIfDue(cursor.mark);
    const size = Math.min(file.isCompressed ? Infinity : skipBytes || Infinity, file.info.size);
    this.file = { ...file, info: { ...file.info, size } };
    const reader = await readerAtMark(cursor, {
      open: () => open(this, cursor.detected || undefined),
      isVerified: true,
      onContinuedLine,
    });
    if (reader === undefined) throw new FileChangedError();
    if (skipBytes > 0) {
      await skipExisting(reader, this, Math.max(0, size - parsedBytes));
      while (parsedBytes > 0 && (await reader.read("growing")).length > 0);
      onSkipped();
    }
    this.file = file;
    this.#reader = reader;
  }

  /** The fingerprint and each read show most overwrites. This finds the others, and is rare for a large file. */
  async #checkIfDue(mark: Mark): Promise<void> {
    const { clock, logCount, open } = this.options;
    const pauseMs = mark.offset * logCount() / FILE_LIMITS.checkBytesPerSecond * 1_000;
    if (mark.offset <= HEAD_BYTES || clock.monotonic() < this.#checkedAt + pauseMs) return;
    if (!await reachesMark(await open(this, undefined), mark)) throw new FileChangedError();
    this.#checkedAt = clock.monotonic();
  }
}
