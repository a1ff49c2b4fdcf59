/** The rows of a sheet as JSON objects. */
import { quoteString, RecordError } from "../../model/record/mod.ts";
import { quote } from "../file_text.ts";
import { nameColumns } from "../header/names.ts";
import type { FormatOptions } from "../read_options.ts";
import { jsonOf } from "../typing/typed_column.ts";
import { TypedTable } from "../typing/typed_table.ts";
import type { Cell, RowTyping, TableLabel } from "../typing/typing.ts";
import type { SheetNaming } from "./sheet_choice.ts";
import type { SheetHeader } from "./sheet_header.ts";
import { type BadCell, columnLetters, type SheetRow } from "./sheet_rows.ts";

/** For a dead letter, `json` has the cells as they are. */
export type SheetRecord = { readonly json: string; readonly error?: string };

export class SheetRecords {
  #typed: RowTyping;

  /** Throws FileError. */
  constructor(
    private readonly sheet: string,
    private readonly naming: SheetNaming,
    readonly header: SheetHeader,
    private readonly options: FormatOptions,
  ) {
    this.#typed = this.#open(header.titles.length);
  }

  get label(): TableLabel {
    return this.#typed.label;
  }

  /** Undefined for a row that is no data, and in a first pass. */
  toRecord(row: SheetRow): SheetRecord | undefined {
    const { firstColumn, lastRow, titles } = this.header;
    const { columns, nulls } = this.options;
    if (row.number <= lastRow) return undefined;
    const width = row.cells.length - firstColumn;
    if (columns === undefined && width > this.#typed.layout.names.length) {
      this.#typed = this.#open(width);
    }
    const cells: Cell[] = [];
    let error: string | undefined;
    for (let i = 0; i < row.cells.length; i++) {
      const cell = row.cells[i];
      const isOutside = i < firstColumn ||
        (columns !== undefined && i >= firstColumn + titles.length);
      if (isOutside) {
        if (cell !== undefined) error ??= `${this.#place(row, i)} is outside the columns; clear it`;
      } else if (cell?.kind === "error") {
        if (!nulls?.includes(cell.text)) error ??= this.#describe(row, i, cell);
        cells.push(null);
      } else cells.push(cell ?? null);
    }
    try {
      const json = this.#typed.toJson(cells);
      if (json === undefined) return undefined;
      if (error === undefined) return { json };
    } catch (failure) {
      if (!(failure instanceof RecordError)) throw failure;
      this.options.notices?.onError(failure);
      error ??= `sheet ${quote(this.sheet)}, ${failure.message}`;
    }
    return { json: this.#toUntyped(row), error };
  }

  /** A column to the right of the header is a field only where it has a value. */
  #open(width: number): RowTyping {
    const { header: { titles }, options: { typing, columns }, naming } = this;
    const names = columns ?? nameColumns(Array.from({ length: width }, (_, i) => titles[i] ?? ""));
    const header = { names, namedCount: titles.length, ...naming };
    return (typing ?? new TypedTable(undefined, undefined, {})).rows(header);
  }

  #describe(row: SheetRow, column: number, { text, problem }: BadCell): string {
    const message = `${this.#place(row, column)} ${problem}`;
    // An error of Excel starts with this sign, unlike a formula without a value.
    if (text.startsWith("#")) {
      this.options.notices?.onError(new RecordError({ text: message, options: [["nulls", text]] }));
    }
    return message;
  }

  #place({ number }: SheetRow, column: number): string {
    return `sheet ${quote(this.sheet)}, cell ${columnLetters(column)}${number}`;
  }

  #toUntyped({ cells }: SheetRow): string {
    const { names } = this.#typed.layout;
    const members = cells.flatMap((cell, i) => {
      if (cell === undefined) return [];
      const name = names[i - this.header.firstColumn] ?? columnLetters(i);
      return `${quoteString(name)}:${
        cell.kind === "error" ? quoteString(cell.text) : jsonOf(cell)
      }`;
    });
    return `{${members.join()}}`;
  }
}
