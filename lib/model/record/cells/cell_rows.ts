/** Rows as cells: the form in which tabular sinks take them. A cell is a range of UTF-8 bytes and a kind. */
import { Buffer, isAscii } from "node:buffer";
import { quoteString } from "../json/json_text.ts";
import type { Shape } from "../shape.ts";
import { ByteOutput, copyRange } from "../bytes/byte_output.ts";

/** A cell without bytes. */
export const NULL_CELL = 0;
/** A number, `true` or `false`. */
export const LITERAL_CELL = 1;
/** The content of a string without any of `SPECIAL_BYTES`. */
export const PLAIN_CELL = 2;
/** The content of any other string, without escapes. */
export const MARKED_CELL = 3;
/** Any JSON value other than `null`, as it is written, on one line. */
export const JSON_CELL = 4;

export type CellKind = 0 | 1 | 2 | 3 | 4;

/** The bytes of all cells together must stay below this, since an end shares 32 bits with a kind. */
export const MAX_CELL_BYTES: number = 2 ** 28;

/** 1 for the bytes that a format escapes, or that end a value in one. */
export const SPECIAL_BYTES: Uint8Array = new Uint8Array(256).fill(1, 0, 0x20);
for (const char of '"\\,;|') SPECIAL_BYTES[char.charCodeAt(0)] = 1;

/** Returns a bit for each of four bytes, set if it is in `SPECIAL_BYTES`. The lowest byte has the lowest bit. */
export function specialIn(word: number): number {
  return SPECIAL_BYTES[word & 0xff]! | SPECIAL_BYTES[word >> 8 & 0xff]! << 1 |
    SPECIAL_BYTES[word >> 16 & 0xff]! << 2 | SPECIAL_BYTES[word >>> 24]! << 3;
}

/** The letter that follows a backslash in a line of `COPY`, by the byte that it means; 0 for no escape. */
export const ESCAPE_LETTERS: Uint8Array = new Uint8Array(256);
for (const [char, letter] of Object.entries({ "\\": "\\", "\t": "t", "\n": "n", "\r": "r" })) {
  ESCAPE_LETTERS[char.charCodeAt(0)] = letter.charCodeAt(0);
}

/** What rows have in common. `names`: of their cells, distinct and in order. */
export type RowForm = {
  readonly names: readonly string[];
  readonly shape: Shape | undefined;
  /** The rows can come from several tables of a source. */
  readonly mixesTables?: true;
};

export function hasSameNames({ names }: RowForm, other: RowForm): boolean {
  return names.length === other.names.length && names.every((name, i) => name === other.names[i]);
}

const NO_FORM: RowForm = { names: [], shape: undefined };
const QUOTE = 0x22;
const SPARE: CellRows[] = [];
const MAX_SPARE = 4;
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

/** Cells are numbered row by row, from 0. */
export class CellRows extends ByteOutput implements Disposable {
  form: RowForm = NO_FORM;
  rowCount = 0;
  cellCount = 0;
  /** After a 0, for each cell: 8 times its end, plus its kind. */
  ends: Int32Array<ArrayBuffer> = new Int32Array(1);
  /** The bytes with one character each, once a cell was needed as text. */
  #chars: string | undefined;
  #isAscii: boolean | undefined;

  /** Empty rows in memory that is used again after they are disposed. */
  static borrow(): CellRows {
    return SPARE.pop() ?? new CellRows();
  }

  [Symbol.dispose](): void {
    if (SPARE.length < MAX_SPARE) SPARE.push(this.clear());
  }

  override clear(): this {
    this.form = NO_FORM;
    this.truncate(0);
    return super.clear();
  }

  /** Whether rows of this form can be added. Empty rows take any form. */
  admit(form: RowForm): boolean {
    if (this.rowCount === 0) this.form = form;
    if (this.form.mixesTables !== form.mixesTables) return false;
    return this.form === form || (this.form.shape === form.shape && hasSameNames(this.form, form));
  }

  /** Call before the cells of each row, or of `count` rows. */
  startRow(count = 1): void {
    const needed = this.cellCount + count * this.form.names.length + 1;
    if (needed > this.ends.length) {
      this.ends = new Int32Array(this.ends.buffer.transfer(8 * needed));
    }
    this.rowCount += count;
    this.#chars = this.#isAscii = undefined;
  }

  /** Ends a cell whose bytes were written up to `end`. */
  endCell(kind: CellKind, end: number): void {
    this.size = end;
    this.ends[++this.cellCount] = end << 3 | kind;
  }

  /** Adds a copy of a cell of other rows. */
  addCell(source: CellRows, cell: number): void {
    const start = source.startAt(cell);
    const end = source.endAt(cell);
    this.reserve(end - start);
    this.endCell(source.kindAt(cell), copyRange(source.view, start, end, this.view, this.size));
  }

  /** Adds a cell with a valid JSON value. Returns false if that has a line break, or space around it. */
  addJson(json: string): boolean {
    const start = this.size;
    const first = json.charCodeAt(0);
    if (json === "null") this.endCell(NULL_CELL, start);
    else if (first === QUOTE && json.endsWith('"') && !json.includes("\\")) {
      this.addText(json.slice(1, -1));
      this.endCell(this.#hasSpecial(start) ? MARKED_CELL : PLAIN_CELL, this.size);
    } else {
      const isTrimmed = first > 0x20 && json.charCodeAt(json.length - 1) > 0x20;
      const isWord = isTrimmed && first !== QUOTE && first !== 0x5b && first !== 0x7b;
      this.addText(json);
      this.endCell(isWord ? LITERAL_CELL : JSON_CELL, this.size);
      return isWord || (isTrimmed && !json.includes("\n"));
    }
    return true;
  }

  /** Keeps the first rows. */
  truncate(rowCount: number): void {
    this.rowCount = rowCount;
    this.cellCount = rowCount * this.form.names.length;
    this.size = this.startAt(this.cellCount);
    this.#chars = this.#isAscii = undefined;
  }

  /** Whether all cells are ASCII. */
  get isAscii(): boolean {
    return this.#isAscii ??= isAscii(this.written);
  }

  kindAt(cell: number): CellKind {
    return ((this.ends[cell + 1] as number) & 7) as CellKind;
  }

  startAt(cell: number): number {
    return (this.ends[cell] as number) >> 3;
  }

  endAt(cell: number): number {
    return (this.ends[cell + 1] as number) >> 3;
  }

  /** The bytes of a cell, decoded. */
  textAt(cell: number): string {
    const chars = this.#chars ??= this.written.toString("latin1");
    const start = this.startAt(cell);
    const end = this.endAt(cell);
    return this.isAscii || this.#isAsciiRange(start, end)
      ? chars.slice(start, end)
      : DECODER.decode(this.bytes.subarray(start, end));
  }

  /** The value of a cell as its record has it. */
  jsonAt(cell: number): string {
    const kind = this.kindAt(cell);
    if (kind === NULL_CELL) return "null";
    const text = this.textAt(cell);
    return kind === PLAIN_CELL ? `"${text}"` : kind === MARKED_CELL ? quoteString(text) : text;
  }

  #isAsciiRange(start: number, end: number): boolean {
    const { bytes } = this;
    for (let at = start; at < end; at++) if ((bytes[at] as number) >= 0x80) return false;
    return true;
  }

  #hasSpecial(start: number): boolean {
    const { bytes, size } = this;
    for (let at = start; at < size; at++) if (SPECIAL_BYTES[bytes[at] as number] === 1) return true;
    return false;
  }
}

/** The rows as bytes for a temporary file, after `headBytes` that the caller sets. They lose their shape. */
export function packRows(rows: CellRows, headBytes: number): Buffer {
  const names = Buffer.from(JSON.stringify(rows.form.names));
  const ends = new Uint8Array(rows.ends.buffer, 0, 4 * (rows.cellCount + 1));
  const packed = Buffer.allocUnsafe(headBytes + 8 + names.length + ends.length + rows.size);
  packed.writeUInt32LE(rows.rowCount, headBytes);
  packed.writeUInt32LE(names.length, headBytes + 4);
  packed.set(names, headBytes + 8);
  packed.set(ends, headBytes + 8 + names.length);
  packed.set(rows.written, packed.length - rows.size);
  return packed;
}

/** Replaces the content of `rows`. */
export function unpackRows(packed: Buffer, rows: CellRows): void {
  const endsAt = 8 + packed.readUInt32LE(4);
  const listed = packed.toString("utf8", 8, endsAt);
  // Writers keep what they have prepared for the same list.
  const names: readonly string[] = listed === JSON.stringify(rows.form.names)
    ? rows.form.names
    : JSON.parse(listed);
  const rowCount = packed.readUInt32LE(0);
  const endCount = rowCount * names.length + 1;
  rows.clear().admit({ names, shape: undefined });
  if (rows.ends.length < endCount) rows.ends = new Int32Array(2 * endCount);
  new Uint8Array(rows.ends.buffer).set(packed.subarray(endsAt, endsAt + 4 * endCount));
  rows.addBytes(packed.subarray(endsAt + 4 * endCount));
  rows.truncate(rowCount);
}
