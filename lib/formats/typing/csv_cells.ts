/** Cells of the plain rows of CSV. Their pattern has checked them: no value has a quote or needs an escape. */
import {
  ADDED_BYTES,
  type CellReader,
  type CellRows,
  copyPlain,
  endInNotation,
  type LineInput,
  NULL_CELL,
  type RowForm,
} from "../../model/record/mod.ts";
import type { PlainColumn } from "./typing.ts";

const QUOTE = 0x22;

export class CsvCells implements CellReader {
  /** `delimiter`: one of `SPECIAL_BYTES`. */
  constructor(
    readonly form: RowForm,
    private readonly columns: readonly PlainColumn[],
    private readonly delimiter: number,
  ) {}

  addRow(input: LineInput, start: number, end: number, rows: CellRows): boolean {
    const { bytes } = input;
    const { columns, delimiter } = this;
    let at = start;
    rows.startRow();
    for (let i = 0; i < columns.length; i++) {
      const isQuoted = at < end && bytes[at] === QUOTE;
      const stop = isQuoted ? QUOTE : delimiter;
      const first = isQuoted ? at + 1 : at;
      rows.reserve(end - at + ADDED_BYTES);
      const shift = rows.size - first;
      at = copyPlain(input, first, rows, rows.size);
      const isMarked = at < end && bytes[at] !== stop;
      while (at < end && bytes[at] !== stop) at = copyPlain(input, at + 1, rows, at + 1 + shift);
      const column = columns[i] as PlainColumn;
      if (at === first) rows.addJson(isQuoted ? column.quotedEmpty : column.empty);
      else {
        const match = column.nullWords?.match(bytes, first, at) ?? "other";
        if (match === "word") rows.endCell(NULL_CELL, rows.size);
        else if (
          match === "unknown" || !endInNotation(rows, at + shift, isMarked, column.notation)
        ) {
          rows.addJson(column.toJson(input.textOf(first, at)));
        }
      }
      at += isQuoted ? 2 : 1;
    }
    return true;
  }
}
