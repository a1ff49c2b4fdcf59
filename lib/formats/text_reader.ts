import { Buffer } from "node:buffer";
import { doubtOf, type FormatOptions } from "./read_options.ts";
import { MEMORY_LIMITS, STEP_LIMITS } from "../base/mod.ts";
import { skipValue } from "../model/record/mod.ts";
import { advance, FileRecords, LARGE_BYTES } from "./file_records.ts";
import {
  ContentError,
  cutMessage,
  type DetectFormat,
  type DoubtfulFooter,
  type Ending,
  FileText,
  NO_LINE_END,
  NO_NEXT_LINE,
  NO_SCAN,
  type RecordFormat,
  type TextParts,
} from "./file_text.ts";
import { findFooter } from "./footer.ts";
import type { FileEnding, Mark, ReadableFile, RecordReader } from "./input.ts";
import { streamItems } from "./items/item_stream.ts";
import { SkippedRows } from "./skipped_rows.ts";
import { openText, readFrom, type TextStream } from "./text_stream.ts";
import type { LinePattern } from "./typing/pattern_chain.ts";

const READ_BYTES = STEP_LIMITS.pushBytes / 4;
/**
 * A first pass learns from the records that its pattern does not match, so it gets a new one after so many. Each new
 * pattern must be compiled, so the interval grows.
 */
const RENEW_RECORDS = 128;
const RENEW_FACTOR = 4;
const TAIL_BYTES = 8 * 1_024;
const MAX_KEPT_BYTES = 4 * STEP_LIMITS.sourceRecordBytes;
/** A longer match could overflow the stack. */
const MAX_MATCHED_CHARS = 8_192;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;
const EMPTY = Buffer.alloc(0);
const START: Mark = { offset: 0, lineBreaks: 0, checksum: 0 };

type TextOptions =
  & Pick<FormatOptions, "notices" | "skipFooter" | "items" | "refusesOpenEnd">
  & Pick<FormatOptions, "offersItems" | "follow" | "hidesRows" | "isForwardOnly" | "memory">
  & {
    readonly detectFormat: DetectFormat;
    readonly encoding?: string | undefined;
    readonly skipRows: number;
    readonly skipsHole?: boolean;
    readonly readBytes?: number;
    readonly signal?: AbortSignal | undefined;
  };

/** Reads the records of a text file, which can grow meanwhile. */
export class TextReader implements RecordReader {
  #mark = START;
  /** The text from `#mark` on. */
  #buffer: Buffer = EMPTY;
  #read: TextStream["read"];
  #format: RecordFormat | undefined;
  /** The beginning of a line above the limit, while its end is searched. */
  #longLine: { readonly excerpt: Uint8Array; readonly start: Mark } | undefined;
  /** The end of the text before `#mark`, for a format that looks for a footer. */
  #tail: Buffer = EMPTY;
  /** The lines at the end of `#buffer` that are held back, since they can be a footer. */
  #footer: DoubtfulFooter | undefined;
  /** What the format needs of the text after `#buffer`, before it can cut the next record. */
  #need: "scan" | "measure" | undefined;
  readonly #skipped = new SkippedRows();
  waitsFor = "";

  private constructor(
    private readonly file: ReadableFile,
    private readonly options: TextOptions,
    private readonly stream: TextStream,
    private readonly detectedBefore: string | undefined,
  ) {
    this.#read = stream.read;
  }

  /** `detected`: by an earlier reader of the same file. Throws FileError. */
  static async open(
    file: ReadableFile,
    options: TextOptions,
    detected?: string,
  ): Promise<TextReader> {
    const { encoding, items, signal } = options;
    const text = await openText(file, encoding);
    return new TextReader(file, options, items ? streamItems(text, items, signal) : text, detected);
  }

  get isCompressed(): boolean {
    return this.stream.isCompressed;
  }

  get isPlain(): boolean {
    return this.stream.isPlain;
  }

  get mark(): Mark {
    return this.#mark;
  }

  get detected(): string | undefined {
    return this.#format?.detected;
  }

  get rest(): Uint8Array {
    return this.#longLine?.excerpt ?? this.#buffer;
  }

  async skipTo(offset: number): Promise<boolean> {
    while (this.#mark.offset < offset) {
      const isEnd = this.#buffer.length < READ_BYTES && !await this.#fill();
      if (this.#buffer.length === 0) return false;
      const text = this.#toText(isEnd ? "growing" : "more");
      const count = Math.min(offset - this.#mark.offset, withoutLastReturns(text));
      this.#keepTail(count);
      this.#advance(count, text.countLineBreaks(0, count));
    }
    return true;
  }

  seek(mark: Mark): void {
    [this.#mark, this.#buffer, this.#read] = [mark, EMPTY, readFrom(this.file, mark.offset)];
  }

  async isMidLine(): Promise<boolean> {
    if (this.#buffer.length === 0) await this.#fill();
    return /[^\r\n]/.test(this.#buffer.toString("latin1", 0, 1));
  }

  async read(fileEnding: FileEnding): Promise<FileRecords> {
    const { memory } = this.options;
    await memory?.finish(MEMORY_LIMITS.perByte * this.#buffer.length);
    let records = FileRecords.NONE;
    try {
      return records = await this.#readRecords(fileEnding);
    } finally {
      if (records.length === 0) memory?.lower(0);
      // The rest would keep the whole buffer of a long record.
      const { length, buffer: { byteLength } } = this.#buffer;
      if (byteLength > 2 * Math.max(length, READ_BYTES) + READ_BYTES) {
        this.#buffer = Buffer.from(this.#buffer);
      }
    }
  }

  async #readRecords(fileEnding: FileEnding): Promise<FileRecords> {
    this.#format ??= await this.#detectFormat(fileEnding);
    if (this.#format === undefined) return FileRecords.NONE;
    let isScanned = false;
    for (let isEnd = false;;) {
      const isFull = this.#buffer.length > STEP_LIMITS.sourceRecordBytes;
      const { offset } = this.#mark;
      const records = isEnd
        ? this.#cutEnd(this.#format, fileEnding)
        : this.#cut(this.#format, isFull ? "limit" : "more");
      const need = records.length === 0 ? this.#need : undefined;
      if (need === "measure") return await this.#skipLongRecord(this.#format, fileEnding);
      if (need === "scan") {
        if (isScanned) return records;
        await this.#format.scan?.(this.#readAhead(START), fileEnding === "final");
        isScanned = true;
        continue;
      }
      if (records.length === 0 && isEnd) this.#endText(fileEnding);
      if (records.length > 0 || isEnd) return records;
      this.options.signal?.throwIfAborted();
      if (this.#mark.offset !== offset) continue;
      const bytes = this.#buffer.length + this.#countToRead();
      await this.options.memory?.reserve(MEMORY_LIMITS.perByte * bytes);
      isEnd = !await this.#fill();
    }
  }

  readRest(fileEnding: FileEnding): FileRecords {
    if (this.#format === undefined) return FileRecords.NONE;
    const records = this.#cut(this.#format, fileEnding);
    const isJoining = records.length === 0 && this.waitsFor === NO_NEXT_LINE.waitsFor;
    return isJoining ? this.#cut(this.#format, "resting") : records;
  }

  #cutEnd(format: RecordFormat, fileEnding: FileEnding): FileRecords {
    if (fileEnding !== "final" || !this.options.refusesOpenEnd) {
      return this.#cut(format, fileEnding);
    }
    const records = this.#cut(format, "resting");
    if (records.length > 0) return records;
    if (this.#need !== undefined || ["", NO_LINE_END.waitsFor].includes(this.waitsFor)) {
      const line = this.#mark.lineBreaks + 1;
      const last = this.#cut(format, fileEnding);
      if (!last.hasErrors || this.options.refusesOpenEnd !== "line") return last;
      throw new ContentError(
        cutMessage(`ends within line ${line}; complete the file, or correct that line`),
      );
    }
    const problem = `line ${this.#mark.lineBreaks + 1} lacks ${this.waitsFor}`;
    throw new ContentError(cutMessage(`${problem}; complete the file, or correct that line`));
  }

  /** Only the end of a complete file says which lines are its footer. */
  #endText(fileEnding: FileEnding): void {
    const { skipFooter, notices, offersItems, follow } = this.options;
    // A resumed reader can start after the closing bracket.
    const knowsList = offersItems && !follow && this.detectedBefore === undefined;
    if (knowsList && fileEnding === "final" && this.#format?.isInList?.()) {
      throw new ContentError("ends before the ] of its list, so items can be missing; complete it");
    }
    if (skipFooter && this.#buffer.length > 0 && this.waitsFor === "") {
      if (fileEnding === "final") {
        const { length } = this.#buffer;
        this.#skipped.add("footer", findFooter(this.#buffer, skipFooter).count);
        this.#advance(length, this.#toText("final").countLineBreaks(0, length));
      } else this.waitsFor = "the end of the file";
    }
    if (this.#footer !== undefined && this.#buffer.length > 0) {
      if (fileEnding === "final") throw doubtOf(this.#footer.refusal, this.options);
      this.waitsFor = "the end of the file";
    }
    const note = this.#skipped.take();
    if (note !== undefined) notices?.onNote(note);
  }

  /** Moves behind the header. Undefined if the file is too short yet. */
  async #detectFormat(fileEnding: FileEnding): Promise<RecordFormat | undefined> {
    const { skipRows, detectFormat } = this.options;
    const head = await TextReader.open(this.file, this.options);
    if (this.options.skipsHole) await head.#skipHole();
    let isEnd = false;
    while (!isEnd && head.#buffer.length < READ_BYTES) isEnd = !await head.#fill();
    const { markBytes, decoder } = head.stream;
    const all = head.#toText(isEnd ? fileEnding : "more");
    let start = Math.min(markBytes, all.bytes.length);
    for (let skipped = 0; skipped < skipRows && start >= 0; skipped++) {
      start = all.lineEnd(start) < 0 ? -1 : all.nextLine(all.lineEnd(start));
    }
    const table = all.bytes.subarray(start);
    const body = this.#withoutFooter(table);
    // A file with no more lines than the footer has none, and still has a header.
    const isAllFooter = body.length === 0 && all.ending === "final";
    const text = new FileText(isAllFooter ? table : body, all.ending, decoder);
    // The encoding is known only from a few bytes on.
    const isTooShort = start < 0 || (all.bytes.length < 2 && fileEnding !== "final");
    const format = isTooShort ? undefined : detectFormat(text, this.detectedBefore);
    if (format === undefined) {
      this.waitsFor = all.bytes.length === 0 || all.chars.endsWith("\n")
        ? ""
        : "the end of the line";
      return undefined;
    }
    // A short file is refused before its first record.
    const isNew = all.ending === "final" && this.detectedBefore === undefined;
    const footer = isNew ? this.#findFooter(format, text.bytes) : undefined;
    if (footer !== undefined && this.#mark.offset === 0) {
      throw doubtOf(footer.refusal, this.options);
    }
    if (isNew && this.#mark.offset === 0) {
      this.#cutFooter(format, table.subarray(0, format.start), table.subarray(format.start));
    }
    if (this.#mark.offset === 0) format.skippedAbove?.forEach((it) => this.#skipped.add(it));
    await this.skipTo(head.#mark.offset + start + format.start);
    // After `seek`, the rows above a footer have not been read.
    if (this.#needsTail(format) && this.#tail.length === 0 && this.isPlain) {
      const count = Math.min(TAIL_BYTES, this.#mark.offset);
      this.#tail = await this.file.read(this.#mark.offset - count, count);
    }
    return format;
  }

  /** A program that keeps its offset in a truncated file leaves NUL bytes before its next line. */
  async #skipHole(): Promise<void> {
    while (this.#buffer.length === 0 && await this.#fill()) {
      const end = this.#buffer.findIndex((byte) => byte !== 0);
      this.#advance(end < 0 ? this.#buffer.length : end, 0);
    }
  }

  /** A long record is searched again after each read, so reads grow with it. */
  #countToRead(readBytes: number = this.options.readBytes ?? READ_BYTES): number {
    const room = STEP_LIMITS.sourceRecordBytes + 1 - this.#buffer.length;
    return Math.max(readBytes, Math.min(this.#buffer.length, room));
  }

  /** Returns false at the end of the file. */
  async #fill(readBytes?: number): Promise<boolean> {
    const bytes = await this.#read(this.#countToRead(readBytes));
    // The copy frees the large buffer of a file at rest.
    const isWhole = this.#buffer.length === 0 && bytes.length > 0;
    this.#buffer = isWhole ? bytes : Buffer.concat([this.#buffer, bytes]);
    return bytes.length > 0;
  }

  #cut(format: RecordFormat, ending: Ending): FileRecords {
    const isLong = ending === "limit" || this.#longLine !== undefined;
    const part = isLong ? this.#buffer : this.#holdFooter(format, ending);
    this.#need = undefined;
    const text = new FileText(part, ending, this.stream.decoder);
    if (this.#longLine !== undefined) return this.#skipLongLine(text, this.#longLine);
    const { bytes } = text;
    const from = this.#mark;
    const { plain, label, rowHeader } = format;
    const records = new FileRecords(text, from, plain, label, rowHeader);
    let pattern = ending === "limit" ? undefined : plain?.pattern;
    let cutCount = 0;
    let renewAt = RENEW_RECORDS;
    let [at, lineBreaks] = [0, from.lineBreaks];
    this.waitsFor = "";
    // A record of CSV repeats the names of the header, so it can be much larger than its row.
    let payloadBytes = 0;
    while (
      records.length < STEP_LIMITS.pushRecords && payloadBytes < STEP_LIMITS.sourceRecordBytes
    ) {
      // The last line of a part is usually incomplete. To find that out, `cut` would decode all of the part.
      if (pattern === "json" && ending === "more" && at > 0 && at === text.lastLineStart) break;
      const plainEnd = pattern === "json"
        ? jsonEndAt(text, at)
        : pattern === undefined
        ? -1
        : plainEndAt(text, at, pattern);
      if (plainEnd > 0 && plain?.isWhole?.(text, at, plainEnd) !== false) {
        const end = text.nextLine(plainEnd);
        records.addPlain(at, plainEnd, end, ++lineBreaks);
        at = end;
        continue;
      }
      const start = text.skipEmptyLines(at);
      if (start > at) lineBreaks += text.countLineBreaks(at, start);
      at = start;
      if (start === bytes.length) break;
      const cut = format.cut(text, start, lineBreaks + 1);
      if ("waitsFor" in cut) {
        this.waitsFor = cut.waitsFor;
        if (cut === NO_SCAN) this.#need = "scan";
        if (ending !== "limit" || start > 0 || cut === NO_SCAN) break;
        if (format.measureLong !== undefined) {
          this.#need = "measure";
          break;
        }
        this.#longLine = { excerpt: excerptOf(bytes), start: from };
        return this.#skipLongLine(text, this.#longLine);
      }
      const { line = lineBreaks + 1, error, time } = cut;
      const end = at = text.lineEnd(cut.end) === cut.end ? text.nextLine(cut.end) : cut.end;
      const count = lineBreaks += text.countLineBreaks(start, end);
      if (cut.skipped !== undefined) this.#skipped.add(cut.skipped);
      if (cut.cause !== undefined) this.options.notices?.onError(cut.cause);
      const payload = error === undefined
        ? cut.payload
        : cut.excerpt ?? bytes.subarray(start, cut.end);
      if (payload !== undefined) {
        payloadBytes += payload.length;
        const endsFile = cut.isOpenEnded && ending !== "more" && ending !== "limit";
        const openBytes = endsFile ? end - start : 0;
        records.add({ payload, error, line, time, end, openBytes, lineBreaks: count });
      }
      // The limit concerns the first record only.
      if (ending === "limit") break;
      if (++cutCount === renewAt) {
        pattern = format.plain?.pattern;
        renewAt *= RENEW_FACTOR;
      }
    }
    if (this.#needsTail(format)) this.#keepTail(at);
    this.#advance(at, lineBreaks - from.lineBreaks);
    records.end = this.#mark;
    return records;
  }

  /** The mark moves only once the end is known, so that no position is within the record. */
  async #skipLongRecord(format: RecordFormat, fileEnding: FileEnding): Promise<FileRecords> {
    const start = this.#mark;
    const line = start.lineBreaks + 1;
    const length = await format.measureLong?.(this.#readAhead(start), fileEnding === "final", line);
    if (length === undefined) return FileRecords.NONE;
    const excerpt = excerptOf(this.#buffer);
    await this.skipTo(start.offset + length);
    this.#tail = EMPTY;
    this.waitsFor = "";
    const error = `the row is ${length} bytes; the limit is ${STEP_LIMITS.sourceRecordBytes}`;
    return FileRecords.ofOne(excerpt, error, line, this.#mark);
  }

  /** Reads the text from `mark` on a second time. */
  async *#readAhead(mark: Mark): TextParts {
    if (this.options.isForwardOnly) return yield* this.#readIntoBuffer();
    const other = await TextReader.open(this.file, this.options);
    if (other.isPlain) other.seek(mark);
    else await other.skipTo(mark.offset);
    for (let bytes = other.#buffer;; this.options.signal?.throwIfAborted()) {
      yield bytes.toString("latin1");
      if ((bytes = await other.#read(READ_BYTES)).length === 0) return;
    }
  }

  /** A stream cannot be read again, so it is kept up to a limit. Throws FileError. */
  async *#readIntoBuffer(): TextParts {
    for (let at = 0; at < this.#buffer.length || await this.#fill(MAX_KEPT_BYTES / 8);) {
      if (at > MAX_KEPT_BYTES) {
        throw new ContentError(
          `line ${this.#mark.lineBreaks + 1} starts a row of more than ${MAX_KEPT_BYTES} bytes; ` +
            "correct it, or save the input as a file",
        );
      }
      yield this.#buffer.toString("latin1", at, at = this.#buffer.length);
    }
  }

  /** Returns `#buffer` without its footer, or without the lines that are one if nothing follows. */
  #holdFooter(format: RecordFormat, ending: Ending): Buffer {
    const buffer = this.#buffer;
    if (format.findFooter === undefined) {
      return ending === "final"
        ? this.#cutFooter(format, this.#tail, buffer)
        : this.#withoutFooter(buffer);
    }
    const whole = ending === "final" ? buffer : buffer.subarray(0, buffer.lastIndexOf("\n") + 1);
    const footer = this.#footer = this.#findFooter(format, whole);
    return footer ? buffer.subarray(0, findFooter(whole, footer.count).start) : buffer;
  }

  /** `bytes` follow `#tail`. */
  #findFooter(format: RecordFormat, bytes: Buffer): DoubtfulFooter | undefined {
    if (format.findFooter === undefined || bytes.length === 0) return undefined;
    return format.findFooter(this.#lastLines(this.#tail, bytes));
  }

  /** Returns the end of the file without the lines of `skipFooter` that are no data. Throws FileError. */
  #cutFooter(format: RecordFormat, before: Buffer, end: Buffer): Buffer {
    const { skipFooter } = this.options;
    if (!skipFooter) return end;
    const { start, count } = findFooter(end, skipFooter);
    const above = this.#lastLines(before, end.subarray(0, start));
    const dataCount = format.countDataLines?.(above, this.#toLines(end.subarray(start))) ?? 0;
    return end.subarray(0, dataCount === 0 ? start : findFooter(end, count - dataCount).start);
  }

  #lastLines(before: Buffer, bytes: Buffer): string[] {
    const last = Buffer.concat([before, bytes.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
    // The first line can be cut.
    return this.#toLines(last).slice(last.length < TAIL_BYTES ? 0 : 1);
  }

  #toLines(bytes: Buffer): string[] {
    return new TextDecoder(this.stream.decoder?.encoding).decode(bytes).split(/[\r\n]+/);
  }

  #needsTail(format: RecordFormat): boolean {
    return format.findFooter !== undefined || Boolean(this.options.skipFooter);
  }

  #skipLongLine(
    text: FileText,
    { excerpt, start }: { readonly excerpt: Uint8Array; readonly start: Mark },
  ): FileRecords {
    const lineEnd = text.lineEnd(0);
    if (lineEnd < 0) {
      this.#advance(withoutLastReturns(text), 0);
      return FileRecords.NONE;
    }
    const error = `the line is ${this.#mark.offset + lineEnd - start.offset} bytes; the limit ` +
      `is ${STEP_LIMITS.sourceRecordBytes}`;
    this.#advance(text.nextLine(lineEnd), 1);
    this.#longLine = undefined;
    return FileRecords.ofOne(excerpt, error, start.lineBreaks + 1, this.#mark);
  }

  #withoutFooter(bytes: Buffer): Buffer {
    const { skipFooter } = this.options;
    return skipFooter ? bytes.subarray(0, findFooter(bytes, skipFooter).start) : bytes;
  }

  /** Call it before `count` bytes of `#buffer` are passed. */
  #keepTail(count: number): void {
    const last = this.#buffer.subarray(Math.max(0, count - TAIL_BYTES), count);
    this.#tail = Buffer.concat([this.#tail, last]).subarray(-TAIL_BYTES);
  }

  #toText(ending: Ending): FileText {
    return new FileText(this.#buffer, ending, this.stream.decoder);
  }

  #advance(count: number, lineBreaks: number): void {
    this.#mark = advance(this.#mark, this.#buffer.subarray(0, count), lineBreaks);
    this.#buffer = this.#buffer.subarray(count);
  }
}

/** Returns the end of the object or list that fills the line at `start`, or -1. */
function jsonEndAt(text: FileText, start: number): number {
  // Each new way in which a scan fails makes V8 compile the scanner again.
  if (start >= text.lastLineStart && text.lineEnd(start) < 0) return -1;
  const { scanned, scanned: { bytes } } = text;
  const first = start < bytes.length ? bytes[start] : 0;
  const end = first === OPEN_BRACE || first === OPEN_BRACKET ? skipValue(scanned, start, true) : -1;
  if (end < 0 || end === bytes.length || end - start > LARGE_BYTES) return -1;
  // The LF of a CRLF can be in the next part.
  const isLineEnd = bytes[end] === NEWLINE || (bytes[end] === RETURN && text.lineEnd(end) === end);
  return isLineEnd && text.isUtf8(start, end) ? end : -1;
}

/** The end of the line at `start`, if it is complete and matches; else -1. */
function plainEndAt(text: FileText, start: number, pattern: LinePattern): number {
  const first = text.bytes[start] ?? 0;
  const end = first > 0x20 ? text.lineEnd(start) : -1;
  if (end < 0 || end === text.bytes.length || end - start > MAX_MATCHED_CHARS) return -1;
  pattern.lastIndex = start;
  return pattern.test(text.chars, text.scanned) && pattern.lastIndex === end &&
      text.isUtf8(start, end)
    ? end
    : -1;
}

function excerptOf(bytes: Uint8Array): Uint8Array {
  return Buffer.from(bytes.subarray(0, STEP_LIMITS.excerptBytes));
}

/** Length of the text without CRs at its end that an LF may follow. */
function withoutLastReturns({ chars, ending }: FileText): number {
  return ending === "more"
    ? chars.length - /\r{0,2}$/.exec(chars.slice(-2))![0].length
    : chars.length;
}
