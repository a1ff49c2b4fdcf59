/** Cells of JSON, for formats that are read as that, and for the rows of CSV that were converted one by one. */
import { Buffer } from "node:buffer";
import { quoteString } from "../json/scan.ts";
import { ByteOutput } from "./byte_output.ts";
import { type CellReader, copyPlain, type LineInput } from "./cell_reader.ts";
import {
  type CellRows,
  JSON_CELL,
  LITERAL_CELL,
  MARKED_CELL,
  NULL_CELL,
  PLAIN_CELL,
  type RowForm,
} from "./cell_rows.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const SMALL_N = 0x6e;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** What stands before each value of an object, such as `{"id":` and `,"name":`. */
export class Prefixes extends ByteOutput {
  /** After a 0, the end of each prefix. */
  readonly ends: Int32Array;
  /** The UTF-16 units of all. */
  readonly chars: number;

  constructor(names: readonly string[]) {
    super();
    const texts = names.map((name, i) => `${i === 0 ? "{" : ","}${quoteString(name)}:`);
    let end = 0;
    this.ends = Int32Array.from(["", ...texts], (text) => end += Buffer.byteLength(text));
    this.chars = texts.join("").length;
    this.addText(texts.join(""));
  }
}

const PREFIXES = new WeakMap<readonly string[], Prefixes>();

export function prefixesOf({ names }: RowForm): Prefixes {
  const known = PREFIXES.get(names) ?? new Prefixes(names);
  PREFIXES.set(names, known);
  return known;
}

/** Reads valid JSON. A row is unusual unless it has the fields of the form in their order, without space. */
export class JsonCells implements CellReader {
  #prefixes: Prefixes | undefined;

  constructor(readonly form: RowForm) {}

  addRow(input: LineInput, start: number, end: number, rows: CellRows): boolean {
    const { bytes: names, ends } = this.#prefixes ??= prefixesOf(this.form);
    const { bytes } = input;
    rows.startRow();
    rows.reserve(end - start);
    let at = start;
    let i = 0;
    for (let column = 1; column < ends.length; column++) {
      for (const nameEnd = ends[column] as number; i < nameEnd; i++) {
        if (bytes[at++] !== names[i]) return false;
      }
      at = addValue(input, at, rows);
      if (at < 0) return false;
    }
    return at + 1 === end;
  }
}

/** Returns the end of the value, or -1 if it has space or a line break outside its strings. */
function addValue(input: LineInput, start: number, rows: CellRows): number {
  const { bytes } = input;
  const first = bytes[start] as number;
  if (first === QUOTE) {
    const end = addString(input, start + 1, rows);
    if (end >= 0) return end;
  } else if (first === SMALL_N) {
    rows.endCell(NULL_CELL, rows.size);
    return start + "null".length;
  }
  const isWord = first !== QUOTE && first !== OPEN_BRACE && first !== OPEN_BRACKET;
  const end = findEnd(bytes, start);
  if (end < 0) return -1;
  rows.addRange(input, start, end);
  rows.endCell(isWord ? LITERAL_CELL : JSON_CELL, rows.size);
  return end;
}

/** Returns -1, and adds nothing, for a string with an escape. */
function addString(input: LineInput, start: number, rows: CellRows): number {
  const shift = rows.size - start;
  let at = copyPlain(input, start, rows, rows.size);
  const isPlain = input.bytes[at] === QUOTE;
  for (let byte; (byte = input.bytes[at] as number) !== QUOTE;) {
    if (byte === BACKSLASH || byte < 0x20) return -1;
    at = copyPlain(input, at + 1, rows, at + 1 + shift);
  }
  rows.endCell(isPlain ? PLAIN_CELL : MARKED_CELL, at + shift);
  return at + 1;
}

function findEnd(bytes: Uint8Array, start: number): number {
  let depth = 0;
  let isInString = false;
  for (let at = start;; at++) {
    const byte = bytes[at] as number;
    if (byte < 0x20) return -1;
    if (isInString) {
      if (byte === BACKSLASH) at++;
      isInString = byte !== QUOTE;
    } else if (depth === 0 && (byte === COMMA || byte === CLOSE_BRACE)) return at;
    else if (depth === 0 && byte === 0x20) return -1;
    else if (byte === QUOTE) isInString = true;
    else if (byte === OPEN_BRACE || byte === OPEN_BRACKET) depth++;
    else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) depth--;
  }
}
