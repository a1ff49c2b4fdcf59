/** Cells of JSON, for formats that are read as that, and for the rows of CSV that were converted one by one. */
import { Buffer } from "node:buffer";
import { ByteOutput } from "../bytes/byte_output.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import { quoteString } from "../json/json_text.ts";
import { indexValue } from "../json/scan.ts";
import type { CellReader, LineInput } from "./cell_reader.ts";
import {
  type CellRows,
  JSON_CELL,
  LITERAL_CELL,
  MARKED_CELL,
  NULL_CELL,
  PLAIN_CELL,
  type RowForm,
  SPECIAL_BYTES,
} from "./cell_rows.ts";
import { BACKSLASH, OPEN_BRACE, OPEN_BRACKET, QUOTE, SMALL_N } from "../bytes/ascii.ts";
import { ENTRY_INTS, TO_NEXT, VALUE_AT, VALUE_END } from "../json/index_entry.ts";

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

/** A row is unusual unless it is valid JSON with the fields of the form in their order, without space. */
export class JsonCells implements CellReader {
  #prefixes: Prefixes | undefined;

  constructor(readonly form: RowForm) {}

  addRow({ bytes, view }: LineInput, start: number, end: number, rows: CellRows): boolean {
    return this.addObject(new Utf8Text(bytes, view, start, end), rows);
  }

  /** Adds the object in `text` as a row. Returns false if it is unusual. */
  addObject(text: Utf8Text, rows: CellRows): boolean {
    const { bytes: names, ends } = this.#prefixes ??= prefixesOf(this.form);
    const { bytes } = text;
    rows.startRow();
    rows.reserve(text.size);
    const index = indexValue(text, text.start);
    if (index?.end !== text.end) return false;
    const { entries } = index;
    let entry = index.root + ENTRY_INTS;
    let at = text.start;
    let i = 0;
    for (let column = 1; column < ends.length; column++) {
      for (const nameEnd = ends[column] as number; i < nameEnd; i++) {
        if (bytes[at++] !== names[i]) return false;
      }
      if (entries[entry + VALUE_AT] !== at) return false;
      if (!addValue(bytes, at, at = entries[entry + VALUE_END] as number, rows)) return false;
      entry += entries[entry + TO_NEXT] as number;
    }
    return at + 1 === text.end;
  }
}

/** Returns false for an object or a list with a line break or a tab. */
function addValue(json: Uint8Array, start: number, end: number, rows: CellRows): boolean {
  const first = json[start] as number;
  if (first === SMALL_N) rows.endCell(NULL_CELL, rows.size);
  if (first === SMALL_N || (first === QUOTE && addString(json, start + 1, end - 1, rows))) {
    return true;
  }
  const { bytes } = rows;
  let size = rows.size;
  for (let at = start; at < end; at++) if ((bytes[size++] = json[at]!) < 0x20) return false;
  const isWord = first !== QUOTE && first !== OPEN_BRACE && first !== OPEN_BRACKET;
  rows.endCell(isWord ? LITERAL_CELL : JSON_CELL, size);
  return true;
}

/** Returns false, and adds nothing, for a string with an escape. */
function addString(json: Uint8Array, start: number, end: number, rows: CellRows): boolean {
  const { bytes } = rows;
  let size = rows.size;
  let isMarked = 0;
  for (let at = start; at < end; at++) {
    const byte = bytes[size++] = json[at] as number;
    if (byte === BACKSLASH) return false;
    isMarked |= SPECIAL_BYTES[byte] as number;
  }
  rows.endCell(isMarked === 0 ? PLAIN_CELL : MARKED_CELL, size);
  return true;
}
