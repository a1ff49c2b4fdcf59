/** The one way from cells to the payloads of their records. */
import { ByteOutput, copyRange } from "../bytes/byte_output.ts";
import { type CellRows, MARKED_CELL, NULL_CELL, PLAIN_CELL } from "./cell_rows.ts";
import { prefixesOf } from "./json_cells.ts";

const NEWLINE = 0x0a;
const QUOTE = 0x22;
const CLOSE_BRACE = 0x7d;
/** The bytes of `null`, in little-endian order. */
const NULL_WORD = 0x6c6c756e;
const NULL_BYTES = 4;
/** The size of the longest escape. */
const ESCAPE_BYTES = 6;
/** The escape that `JSON.stringify` writes for each byte; undefined if it needs none. */
const ESCAPES: readonly (string | undefined)[] = Array.from({ length: 256 }, (_, byte) => {
  const json = byte < 0x80 ? JSON.stringify(String.fromCharCode(byte)).slice(1, -1) : "";
  return json.length > 1 ? json : undefined;
});
const OUTPUT = new ByteOutput();

/** Returns a line for each row, valid until the next call. `lineEnds` gets the end of each, after its LF. */
export function toJsonLines(rows: CellRows, lineEnds?: number[]): ByteOutput {
  const { view: names, ends: nameEnds, size: nameBytes } = prefixesOf(rows.form);
  const width = nameEnds.length - 1;
  const output = OUTPUT.clear();
  let cell = 0;
  for (let row = 0; row < rows.rowCount; row++) {
    const cellBytes = rows.startAt(cell + width) - rows.startAt(cell);
    output.reserve(ESCAPE_BYTES * cellBytes + nameBytes + NULL_BYTES * width + 2);
    const { bytes, view } = output;
    let at = output.size;
    for (let column = 0; column < width; column++, cell++) {
      at = copyRange(names, nameEnds[column]!, nameEnds[column + 1]!, view, at);
      at = copyAsJson(rows, cell, output, at);
    }
    bytes[at++] = CLOSE_BRACE;
    bytes[at++] = NEWLINE;
    output.size = at;
    lineEnds?.push(at);
  }
  return output;
}

/** Adds the value of a cell to `output`, as its record has it. */
export function addCellAsJson(rows: CellRows, cell: number, output: ByteOutput): void {
  const growth = rows.kindAt(cell) === MARKED_CELL ? ESCAPE_BYTES : 1;
  output.reserve(growth * (rows.endAt(cell) - rows.startAt(cell)) + NULL_BYTES);
  output.size = copyAsJson(rows, cell, output, output.size);
}

/** Returns the end in `output`, which must have the room. */
function copyAsJson(rows: CellRows, cell: number, { bytes, view }: ByteOutput, at: number): number {
  const start = rows.startAt(cell);
  const end = rows.endAt(cell);
  const kind = rows.kindAt(cell);
  if (kind === NULL_CELL) {
    view.setInt32(at, NULL_WORD, true);
    return at + NULL_BYTES;
  }
  if (kind !== PLAIN_CELL && kind !== MARKED_CELL) {
    return copyRange(rows.view, start, end, view, at);
  }
  bytes[at] = QUOTE;
  const last = kind === PLAIN_CELL
    ? copyRange(rows.view, start, end, view, at + 1)
    : copyEscaped(rows.bytes, start, end, bytes, at + 1);
  bytes[last] = QUOTE;
  return last + 1;
}

/** The length that the payload of each row has as a string, which limits of files count, or in bytes. */
export function measureJson(rows: CellRows, unit: "chars" | "bytes" = "chars"): Int32Array {
  const { bytes, ends, rowCount, form: { names: { length: width } } } = rows;
  const prefixes = prefixesOf(rows.form);
  const punctuation = (unit === "chars" ? prefixes.chars : prefixes.size) + 1;
  const countsBytes = unit === "bytes" || rows.isAscii;
  const lengths = new Int32Array(rowCount);
  let cell = 0;
  for (let row = 0; row < rowCount; row++) {
    const start = ends[cell]! >> 3;
    let added = punctuation;
    for (const last = cell + width; cell < last; cell++) {
      const kind = ends[cell + 1]! & 7;
      if (kind === NULL_CELL) added += NULL_BYTES;
      else if (kind === PLAIN_CELL) added += 2;
      else if (kind === MARKED_CELL) {
        added += 2 + countEscapes(bytes, ends[cell]! >> 3, ends[cell + 1]! >> 3);
      }
    }
    const end = ends[cell]! >> 3;
    lengths[row] = added + (countsBytes ? end - start : countUnits(bytes, start, end));
  }
  return lengths;
}

function copyEscaped(
  from: Uint8Array,
  start: number,
  end: number,
  to: Uint8Array,
  first: number,
): number {
  let at = first;
  for (let i = start; i < end; i++) {
    const byte = from[i] as number;
    const escape = ESCAPES[byte];
    if (escape === undefined) to[at++] = byte;
    else for (let k = 0; k < escape.length; k++) to[at++] = escape.charCodeAt(k);
  }
  return at;
}

/** Returns the number of characters that escapes add. */
function countEscapes(bytes: Uint8Array, start: number, end: number): number {
  let count = 0;
  for (let at = start; at < end; at++) count += (ESCAPES[bytes[at] as number]?.length ?? 1) - 1;
  return count;
}

/** Counts the UTF-16 units of UTF-8. */
function countUnits(bytes: Uint8Array, start: number, end: number): number {
  let count = end - start;
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte >= 0x80) count += byte >= 0xf0 ? 1 : byte >= 0xc0 ? 0 : -1;
  }
  return count;
}
