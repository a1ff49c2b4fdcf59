/** Reads the rows of a batch as cells. */
import { type CellReader, type CellStore, LineInput } from "./cell_reader.ts";
import type { CellRows } from "./cell_rows.ts";
import { JsonCells } from "./json_cells.ts";

/** Lines in one text, as the `Payloads` of a batch have them. */
export type LineRanges = {
  readonly content: Uint8Array | string;
  readonly ranges: Uint32Array;
  readonly textRanges?: Uint32Array | undefined;
};

type Payloads = LineRanges & {
  readonly cells?: CellReader | CellStore | undefined;
  readonly others?: ReadonlyMap<number, Uint8Array> | undefined;
};

/** Rows that are encoded at once. An unusual row wastes those after it. */
const WINDOW_ROWS = 128;
const INPUT = new LineInput();

/** Adds the rows from `from` up to and excluding `to`, or the first unusual one. Returns their number. */
export function addCells(payloads: Payloads, from: number, to: number, rows: CellRows): number {
  const { cells: reader, others } = payloads;
  if (reader === undefined || !rows.admit(reader.form)) return 0;
  if ("addRows" in reader) {
    reader.addRows(from, to, rows);
    return to - from;
  }
  const before = rows.rowCount;
  const ofJson = others && new JsonCells(reader.form);
  for (let index = from; index < to;) {
    const other = others?.get(index);
    let end = index + 1;
    while (!other && end < Math.min(to, index + WINDOW_ROWS) && !others?.has(end)) end++;
    const isUsual = ofJson && other
      ? ofJson.addRow(INPUT.load(other), 0, other.length, rows)
      : addLines(payloads, reader, [index, end], rows, () => false);
    if (!isUsual) {
      rows.truncate(rows.rowCount - 1);
      break;
    }
    index = end;
  }
  return rows.rowCount - before;
}

/** Adds the lines of a window. After an unusual row is added, it stops and returns false unless `keeps` is true for it. */
export function addLines(
  { content, ranges, textRanges = ranges }: LineRanges,
  reader: CellReader,
  [from, to]: readonly [number, number],
  rows: CellRows,
  keeps: (index: number) => boolean,
): boolean {
  const base = ranges[2 * from] as number;
  INPUT.load(
    typeof content === "string"
      ? content.slice(textRanges[2 * from], textRanges[2 * to - 1])
      : content.subarray(base, ranges[2 * to - 1]),
  );
  for (let i = from; i < to; i++) {
    const isUsual = reader.addRow(INPUT, ranges[2 * i]! - base, ranges[2 * i + 1]! - base, rows);
    if (!isUsual && !keeps(i)) return false;
  }
  return true;
}
