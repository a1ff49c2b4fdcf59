/** Cells of the lines of `row_lines.ts`. */
import {
  ADDED_BYTES,
  type CellNotation,
  type CellReader,
  type CellRows,
  copyPlain,
  endInNotation,
  type LineInput,
  NULL_CELL,
  type RowForm,
} from "../../model/record/mod.ts";
import { decodeValue, UNESCAPED } from "./row_lines.ts";

export type LineColumn = {
  readonly notation: CellNotation;
  readonly toJson: (text: string) => string;
  /** Whether the row needs the text as a literal, which makes it unusual. */
  readonly isInexact: ((text: string) => boolean) | undefined;
};

const TAB = 0x09;
const CAPITAL_N = 0x4e;
const BACKSLASH = 0x5c;
const UNESCAPED_BYTES = Uint8Array.from(
  { length: 256 },
  (_, byte) => UNESCAPED[String.fromCharCode(byte)]?.charCodeAt(0) ?? byte,
);

/** This reader adds all cells of an unusual row too, since the payloads of its batch are made of them. */
export class LineCells implements CellReader {
  constructor(readonly form: RowForm, private readonly columns: readonly LineColumn[]) {}

  addRow(input: LineInput, start: number, end: number, rows: CellRows): boolean {
    const { bytes } = input;
    const { columns } = this;
    let isUsual = true;
    let at = start;
    rows.startRow();
    for (let i = 0; i < columns.length; i++, at++) {
      const first = at;
      if (bytes[at] === BACKSLASH && bytes[at + 1] === CAPITAL_N) {
        rows.endCell(NULL_CELL, rows.size);
        at += 2;
        continue;
      }
      rows.reserve(end - at + ADDED_BYTES);
      let shift = rows.size - at;
      at = copyPlain(input, at, rows, rows.size);
      const isMarked = at < end && bytes[at] !== TAB;
      while (at < end && bytes[at] !== TAB) {
        if (bytes[at] === BACKSLASH) {
          rows.bytes[at + shift--] = UNESCAPED_BYTES[bytes[at + 1] as number] as number;
          at++;
        }
        at = copyPlain(input, at + 1, rows, at + 1 + shift);
      }
      const { notation, toJson, isInexact } = columns[i] as LineColumn;
      if (isInexact === undefined && endInNotation(rows, at + shift, isMarked, notation)) continue;
      const written = input.textOf(first, at);
      const text = isMarked ? decodeValue(written) as string : written;
      if (!rows.addJson(toJson(text)) || (text !== "" && isInexact?.(text))) isUsual = false;
    }
    return isUsual;
  }
}
