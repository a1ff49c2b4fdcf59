/** Cells as rows of CSV. Most are copied; `CsvOutput` writes each one that needs a rule of its own. */
import {
  ByteOutput,
  type CellRows,
  copyRange,
  LITERAL_CELL,
  MARKED_CELL,
  NULL_CELL,
  PLAIN_CELL,
} from "../../model/record/mod.ts";

export type CsvLayout = {
  /** The place in a row of the cell of each column; -1 if it has none. */
  readonly places: Int32Array;
  /** The byte between two values. It must be in `SPECIAL_BYTES`, so that no plain cell has it. */
  readonly delimiter: number;
  readonly lineEnd: string;
  /** 1 for each column whose numbers need `format`. */
  readonly hasDecimalComma: Uint8Array;
  /** Whether null is an empty value that needs no `format`. */
  readonly isNullPlain: boolean;
  /** Gets undefined for a column without a cell. Throws RecordError. */
  readonly format: (json: string | undefined, column: number) => string;
};

const SPACE = 0x20;
const QUOTE = 0x22;
/** The first bytes of what can be a formula, also of Unicode spaces and full-width signs. */
const SUSPECT = byteSet([..." +-=@\xc2\xe1\xe2\xe3\xef"]).fill(1, 0, SPACE);
const QUOTED = byteSet([...'"\r\n,;\t']);
const OUTPUT = new ByteOutput();

/** The result is valid until the next call. */
export function writeCsvRows(rows: CellRows, layout: CsvLayout): ByteOutput {
  const { places, delimiter, lineEnd, format } = layout;
  const { view: cells, ends, cellCount, form: { names: { length: width } } } = rows;
  const output = OUTPUT.clear();
  for (let first = 0; first < cellCount; first += width) {
    const rowStart = output.size;
    for (let column = 0; column < places.length; column++) {
      const cell = first + (places[column] as number);
      if (cell < first || needsRule(rows, cell, column, layout)) {
        output.addText(format(cell < first ? undefined : rows.jsonAt(cell), column));
        output.addByte(delimiter);
        continue;
      }
      const start = ends[cell]! >> 3;
      const end = ends[cell + 1]! >> 3;
      output.reserve(2 * (end - start) + 3);
      const at = (ends[cell + 1]! & 7) === MARKED_CELL
        ? copyQuoted(rows.bytes, start, end, output, delimiter)
        : copyRange(cells, start, end, output.view, output.size);
      output.bytes[at] = delimiter;
      output.size = at + 1;
    }
    output.size--;
    if (output.size - rowStart <= 2) quoteShortLine(output, rowStart);
    output.addText(lineEnd);
  }
  return output;
}

/** Calls `format` as `writeCsvRows` does, for its errors. */
export function checkCsvRows(rows: CellRows, layout: CsvLayout): void {
  const { places, format } = layout;
  const { cellCount, form: { names: { length: width } } } = rows;
  for (let first = 0; first < cellCount; first += width) {
    for (let column = 0; column < places.length; column++) {
      const cell = first + (places[column] as number);
      if (cell < first) format(undefined, column);
      else if (needsRule(rows, cell, column, layout)) format(rows.jsonAt(cell), column);
    }
  }
}

/** Quotes a line that a reader would not take for a row, as `CsvOutput` does. */
function quoteShortLine(output: ByteOutput, start: number): void {
  const line = String.fromCharCode(...output.bytes.subarray(start, output.size));
  if (line !== "" && line !== "\\.") return;
  output.size = start;
  output.addText(`"${line}"`);
}

function needsRule(
  { bytes, ends }: CellRows,
  cell: number,
  column: number,
  layout: CsvLayout,
): boolean {
  const start = ends[cell]! >> 3;
  const end = ends[cell + 1]! >> 3;
  const kind = ends[cell + 1]! & 7;
  if (kind === PLAIN_CELL || kind === MARKED_CELL) {
    return end === start || SUSPECT[bytes[start] as number] === 1 || bytes[end - 1] === SPACE;
  }
  if (kind === LITERAL_CELL) return layout.hasDecimalComma[column] === 1;
  return kind !== NULL_CELL || !layout.isNullPlain;
}

/** Adds quotes if the text needs them. Returns the end. */
function copyQuoted(
  from: Uint8Array,
  start: number,
  end: number,
  { bytes: to, size }: ByteOutput,
  delimiter: number,
): number {
  let needsQuotes = false;
  for (let i = start; i < end && !needsQuotes; i++) {
    needsQuotes = QUOTED[from[i] as number] === 1 || from[i] === delimiter;
  }
  let at = size;
  if (needsQuotes) to[at++] = QUOTE;
  for (let i = start; i < end; i++) {
    to[at++] = from[i] as number;
    if (from[i] === QUOTE) to[at++] = QUOTE;
  }
  if (needsQuotes) to[at++] = QUOTE;
  return at;
}

function byteSet(chars: readonly string[]): Uint8Array {
  const set = new Uint8Array(256);
  for (const char of chars) set[char.charCodeAt(0)] = 1;
  return set;
}
