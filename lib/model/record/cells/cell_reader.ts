/** What the readers of lines share. Each copies a value into its cell, and converts it there if it can. */
import { ByteOutput } from "../bytes/byte_output.ts";
import {
  type CellRows,
  LITERAL_CELL,
  MARKED_CELL,
  PLAIN_CELL,
  type RowForm,
  specialIn,
} from "./cell_rows.ts";

/** Makes cells of the lines of a source. */
export interface CellReader {
  readonly form: RowForm;
  /**
   * Adds the cells of the line from `start` to `end`, which a line break follows. Returns false for an unusual
   * row, which sinks must take as a record.
   */
  addRow(input: LineInput, start: number, end: number, rows: CellRows): boolean;
}

/** The rows of a source that has made their cells already. */
export interface CellStore {
  readonly form: RowForm;
  /** Adds the rows from `from` up to and excluding `to`. */
  addRows(from: number, to: number, rows: CellRows): void;
}

/** Lines that are being read. */
export class LineInput extends ByteOutput {
  /** The same text, if it is ASCII. */
  #chars: string | undefined;

  load(lines: string | Uint8Array): this {
    this.clear();
    if (typeof lines === "string") this.addText(lines);
    else this.addBytes(lines);
    this.#chars = typeof lines === "string" && lines.length === this.size ? lines : undefined;
    this.addByte(NEWLINE);
    return this;
  }

  textOf(start: number, end: number): string {
    return this.#chars?.slice(start, end) ?? DECODER.decode(this.bytes.subarray(start, end));
  }
}

/**
 * What a converter does with the usual texts of its column, so that they need not become strings.
 * - `string`: a text is a string.
 * - `number`: a text that starts with a digit, or with a minus and a digit, is JSON, unless it has a leading zero.
 * - `boolean`: a text is true if it starts with `t`, `T` or `1`.
 * - `timestamp`: ISO 8601 with seconds gets a `T` for its space, and an offset gets its minutes.
 * - `padded timestamp`: the same without a zone; zeros at the end of the fraction are removed.
 * - `padded UTC timestamp`: the same, and `+00:00` is added.
 */
export type CellNotation =
  | "string"
  | "number"
  | "boolean"
  | "timestamp"
  | "padded timestamp"
  | "padded UTC timestamp"
  | "other";

/** A notation adds at most so many bytes to a text. */
export const ADDED_BYTES = 8;

const NEWLINE = 0x0a;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const SPACE = 0x20;
const CAPITAL_T = 0x54;
const CAPITAL_Z = 0x5a;
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

/** Copies bytes up to the next special one, and returns its place in `input`. */
export function copyPlain(
  input: ByteOutput,
  start: number,
  output: ByteOutput,
  at: number,
): number {
  const { view: from } = input;
  const { view: to } = output;
  const shift = at - start;
  for (let i = start;; i += 4) {
    const word = from.getInt32(i, true);
    to.setInt32(i + shift, word, true);
    const marks = specialIn(word);
    // The lowest bit, without a branch for each byte.
    if (marks !== 0) return i + 31 - Math.clz32(marks & -marks);
  }
}

/** Ends the cell whose text was copied up to `end`. Returns false if that text needs its converter. */
export function endInNotation(
  rows: CellRows,
  end: number,
  isMarked: boolean,
  notation: CellNotation,
): boolean {
  if (notation === "string") {
    rows.endCell(isMarked ? MARKED_CELL : PLAIN_CELL, end);
    return true;
  }
  if (isMarked || notation === "other" || end === rows.size) return false;
  const isWord = notation === "number" || notation === "boolean";
  const converted = notation === "number"
    ? endOfNumber(rows.bytes, rows.size, end)
    : notation === "boolean"
    ? toBoolean(rows)
    : toTimestamp(rows.bytes, rows.size, end, notation);
  if (converted >= 0) rows.endCell(isWord ? LITERAL_CELL : PLAIN_CELL, converted);
  return converted >= 0;
}

function isDigit(byte: number | undefined): boolean {
  return (byte as number) >= ZERO && (byte as number) <= ZERO + 9;
}

function endOfNumber(bytes: Uint8Array, start: number, end: number): number {
  const first = bytes[start] === MINUS ? start + 1 : start;
  const hasLeadingZero = bytes[first] === ZERO && first + 1 < end && isDigit(bytes[first + 1]);
  return first < end && isDigit(bytes[first]) && !hasLeadingZero ? end : -1;
}

function toBoolean({ bytes, size }: CellRows): number {
  const first = bytes[size];
  const word = first === 0x74 || first === CAPITAL_T || first === ZERO + 1 ? "true" : "false";
  for (let i = 0; i < word.length; i++) bytes[size + i] = word.charCodeAt(i);
  return size + word.length;
}

/** Returns the new end, or -1 for another form. */
function toTimestamp(
  bytes: Uint8Array,
  start: number,
  end: number,
  notation: CellNotation,
): number {
  const secondsEnd = start + 19;
  const isIso = end >= secondsEnd && bytes[start + 4] === MINUS && bytes[start + 7] === MINUS &&
    (bytes[start + 10] === SPACE || bytes[start + 10] === CAPITAL_T) &&
    bytes[start + 13] === COLON && bytes[start + 16] === COLON;
  if (!isIso) return -1;
  let at = secondsEnd;
  if (at < end && bytes[at] === POINT) { for (at++; at < end && isDigit(bytes[at]);) at++; }
  const zoneBytes = end - at;
  const hasSign = bytes[at] === PLUS || bytes[at] === MINUS;
  const isKnown = zoneBytes === 0 || (notation === "timestamp" &&
    (zoneBytes === 1
      ? bytes[at] === CAPITAL_Z
      : hasSign && (zoneBytes === 3 || (zoneBytes === 6 && bytes[at + 3] === COLON))));
  if (!isKnown) return -1;
  bytes[start + 10] = CAPITAL_T;
  if (notation === "timestamp") return zoneBytes === 3 ? addZeros(bytes, end, COLON) : end;
  while (at > secondsEnd && (bytes[at - 1] === ZERO || bytes[at - 1] === POINT)) at--;
  return notation === "padded timestamp" ? at : addZeros(bytes, addZeros(bytes, at, PLUS), COLON);
}

/** Writes `mark` and two zeros. */
function addZeros(bytes: Uint8Array, at: number, mark: number): number {
  bytes[at] = mark;
  bytes[at + 1] = bytes[at + 2] = ZERO;
  return at + 3;
}
