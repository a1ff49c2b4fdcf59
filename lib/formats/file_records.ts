import { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { STEP_LIMITS } from "../base/mod.ts";
import {
  ROW_HEADER,
  SourceBatch,
  type SourceDetails,
  type SourceRecords,
} from "../model/record/mod.ts";
import { FileText, isListFormat, LIST_ITEMS, type PlainLines } from "./file_text.ts";
import type { FileOrigin, FileRecord, Mark, Records } from "./input.ts";
import type { TableLabel } from "./typing/typing.ts";

/** A record that is not a plain line. */
type OtherRecord = FileRecord & {
  /** In the text: behind the record and its line break. */
  readonly end: number;
  /** Those of the file before `end`. */
  readonly lineBreaks: number;
  /** Its bytes, if only the end of the file has ended it. */
  readonly openBytes: number;
  /** The event time, in RFC 3339. */
  readonly time?: string | undefined;
};

const NO_TEXT = new FileText(Buffer.alloc(0), "final");
/** A larger payload can exceed the limit of a record together with its metadata. */
export const LARGE_BYTES: number = STEP_LIMITS.sourceRecordBytes / 2;

/** The records in a part of a file. A plain line is only a few numbers. */
export class FileRecords implements Records {
  static readonly NONE: FileRecords = new FileRecords(NO_TEXT, {
    offset: 0,
    lineBreaks: 0,
    checksum: 0,
  });
  hasErrors = false;
  /** Behind all that was cut, if the reader knows it. */
  end: Mark | undefined;
  /** Start and end of each plain line. */
  readonly #ranges: number[] = [];
  readonly #ends: number[] = [];
  readonly #lines: number[] = [];
  readonly #others = new Map<number, OtherRecord>();

  /** `from`: the mark before the text. */
  constructor(
    private readonly text: FileText,
    private readonly from: Mark,
    private readonly plain?: PlainLines,
    private readonly label?: TableLabel,
    private readonly rowHeader?: string,
  ) {}

  /** A record, or with `error` a dead letter, that ends at `mark`. */
  static ofOne(
    payload: Uint8Array,
    error: string | undefined,
    line: number,
    mark: Mark,
    time?: string,
  ): FileRecords {
    const records = new FileRecords(NO_TEXT, mark);
    records.add({ payload, error, line, time, end: 0, lineBreaks: mark.lineBreaks, openBytes: 0 });
    return records;
  }

  get length(): number {
    return this.#ends.length;
  }

  /** `end` is behind the line break, and `lineEnd` before it. */
  addPlain(start: number, lineEnd: number, end: number, line: number): void {
    this.#ranges.push(start, lineEnd);
    this.#ends.push(end);
    this.#lines.push(line);
  }

  add(record: OtherRecord): void {
    this.#others.set(this.length, record);
    this.hasErrors ||= record.error !== undefined;
    this.addPlain(0, 0, record.end, record.line);
  }

  openBytesAt(index: number): number {
    return this.#others.get(index)?.openBytes ?? 0;
  }

  *[Symbol.iterator](): Generator<FileRecord> {
    const batch = this.#toBatch({
      name: "",
      base: 0n,
      detected: "",
      positionAt: () => NO_TEXT.bytes,
    });
    for (const [index, line] of this.#lines.entries()) {
      yield { payload: batch.payloadAt(index), error: this.#others.get(index)?.error, line };
    }
  }

  toSourceRecords(origin: FileOrigin): SourceRecords {
    const batch = this.#toBatch(origin);
    const isLarge = this.#others.values().some(({ payload }) => payload.length > LARGE_BYTES);
    return isLarge ? [...batch] : batch;
  }

  #toBatch(origin: FileOrigin): SourceBatch {
    const { name, metadata: common = [["file", name]], base, detected, positionAt } = origin;
    const { text, from, end, rowHeader } = this;
    const { pattern, toRow, cells } = this.plain ?? {};
    const { name: table, shape } = this.label ?? {};
    const [others, lines, ends] = [
      this.#others,
      new Float64Array(this.#lines),
      new Float64Array(this.#ends),
    ];
    const size = ends.at(-1) ?? 0;
    const isText = others.size < ends.length && text.isUtf8(0, size);
    const content = isText && pattern !== "json" ? text.decode(0, size) : text.view(0, size);
    const payloads = others.size === 0
      ? undefined
      : new Map(others.entries().map(([index, { payload }]) => [index, payload]));
    const detailsAt = (index: number): SourceDetails => {
      const metadata = new Map(common).set("line", `${lines[index]}`);
      if (table !== undefined) metadata.set("table", table);
      if (isListFormat(detected)) metadata.set("array_item", "true");
      const { error, time } = others.get(index) ?? {};
      if (time !== undefined) return { metadata, eventTimeMs: Date.parse(time) || undefined };
      if (error === undefined) return { metadata };
      if (rowHeader !== undefined) metadata.set(ROW_HEADER, rowHeader);
      const place = `${detected === LIST_ITEMS ? " item " : ""}${lines[index]}`;
      return { metadata, error: `${name}:${place}: ${error}` };
    };
    return new SourceBatch({
      payloads: {
        content,
        textRanges: typeof content === "string" && !text.isAscii
          ? this.#rangesIn(content)
          : undefined,
        areLines: true,
        isUtf8: isText,
        ranges: new Uint32Array(this.#ranges),
        toRow,
        cells,
        others: payloads,
      },
      base: base + BigInt(from.offset),
      numbers: ends,
      failed: new Set(others.keys().filter((index) => others.get(index)?.error !== undefined)),
      detailBytes: 0,
      detailsAt,
      hasNoChanges: !new Map(common).has("op"),
      shapeAt: shape && (() => shape),
      positionAt: (index) => {
        const { lineBreaks = lines[index] ?? 0, openBytes = 0 } = others.get(index) ?? {};
        if (end?.offset === from.offset + (ends[index] ?? 0)) {
          return positionAt({ ...end, lineBreaks }, openBytes);
        }
        const bytes = typeof content === "string" ? Buffer.from(content) : content;
        const read = bytes.subarray(0, ends[index]);
        return positionAt(advance(from, read, lineBreaks - from.lineBreaks), openBytes);
      },
    });
  }

  /** Those of the plain lines in the decoded text. */
  #rangesIn(content: string): Uint32Array {
    const { text } = this;
    const found = new Uint32Array(this.#ranges.length);
    let [byteAt, at] = [0, 0];
    for (let i = 0; i < this.length; i++) {
      const start = this.#ranges[2 * i] as number;
      const lineEnd = this.#ranges[2 * i + 1] as number;
      if (lineEnd === 0) continue;
      if (start > byteAt) at += text.decode(byteAt, start).length;
      found[2 * i] = at;
      found[2 * i + 1] = at = content.indexOf(text.chars.charAt(lineEnd), at);
      byteAt = this.#ends[i] as number;
      at += byteAt - lineEnd;
    }
    return found;
  }
}

/** The mark behind `bytes`, which follow `mark`. */
export function advance(mark: Mark, bytes: Uint8Array, lineBreaks: number): Mark {
  return {
    offset: mark.offset + bytes.length,
    lineBreaks: mark.lineBreaks + lineBreaks,
    checksum: bytes.length === 0 ? mark.checksum : crc32(bytes, mark.checksum),
  };
}
