/** Turns records into the rows of one sheet. The header is made last, when all columns are known. */
import { MessageError, STEP_LIMITS } from "../../../base/mod.ts";
import {
  cachedByShape,
  checkWidth,
  type Field,
  isQuotient,
  RecordError,
  type StepRecord,
} from "../../../model/record/mod.ts";
import { literalsOf } from "../../../steps/literals.ts";
import { shortValue } from "../../../steps/short_value.ts";
import { quote } from "../../file_text.ts";
import { type Cell, cellOf } from "./cells.ts";
import { STYLES } from "./styles.ts";
import { inlineString, MAIN_NAMESPACE, XML_START } from "./xml_text.ts";

/** The input exceeds a limit of Excel, so no workbook is written. */
export class SheetLimitError extends MessageError {
  override readonly name = "SheetLimitError";
}

type Column = {
  readonly name: string;
  readonly index: number;
  readonly letters: string;
  /** Characters of its widest cell. A date in a narrower column shows as `###`. */
  width: number;
};

export const OTHER_FORMAT = "write CSV or Parquet";

const MAX_WIDTH = 60;
const LOOKS_LIKE_FORMULA = /^[-=+@']/;
const FROZEN_HEADER =
  '<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" ' +
  'activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>';

const fieldsOf = cachedByShape(({ fields }): ReadonlyMap<string, Field> =>
  new Map(fields.map((field) => [field.name, field]))
);

function checkLength(text: string, column: string): void {
  const { cellChars } = STEP_LIMITS;
  if (text.length <= cellChars) return;
  throw new RecordError(
    `column ${quote(column)} is ${
      shortValue(JSON.stringify(text.slice(0, 100)))
    }, with ${text.length} characters; the limit ` +
      `of Excel is ${cellChars}; shorten the value, leave the column out, or ${OTHER_FORMAT}`,
  );
}

export class Sheet {
  readonly #columns = new Map<string, Column>();
  /** With the header. */
  #rowCount = 1;

  constructor(readonly name: string) {}

  get hasColumns(): boolean {
    return this.#columns.size > 0;
  }

  /** Throws SheetLimitError. */
  addColumns(names: readonly string[]): void {
    for (const name of names) this.#columnOf(name);
  }

  /** Returns the XML of the next row. Throws RecordError, InvalidJsonError and SheetLimitError. */
  toRow(record: StepRecord): string {
    checkWidth(record);
    const { names, values } = record.object;
    const { sheetRows } = STEP_LIMITS;
    if (this.#rowCount >= sheetRows) {
      throw new SheetLimitError(
        `sheet ${quote(this.name)} would have more than ${sheetRows} rows with its header, the ` +
          `limit of Excel; select fewer rows, or ${OTHER_FORMAT}`,
      );
    }
    const row = this.#rowCount + 1;
    const { shape } = record;
    const fields = shape && fieldsOf(shape);
    const literals = literalsOf(shape);
    // Cells must be in the order of their columns, which the fields of a record need not have.
    const cells: string[] = [];
    for (const [i, name] of names.entries()) {
      const column = this.#columnOf(name);
      const json = literals?.get(name) ?? (values[i] as string).trim();
      const cell = cellOf(json, fields?.get(name), isQuotient(shape, name));
      cells[column.index] = cell === undefined ? "" : this.#toXml(cell, column, row);
    }
    this.#rowCount = row;
    return `<row r="${row}">${cells.join("")}</row>`;
  }

  /** The XML before the rows. */
  get head(): string {
    const columns = [...this.#columns.values()];
    const start = `${XML_START}<worksheet xmlns="${MAIN_NAMESPACE}">`;
    const last = columns.at(-1);
    if (last === undefined) return `${start}<sheetData>`;
    const widths = columns.map(({ index, width }) =>
      `<col min="${index + 1}" max="${index + 1}" width="${Math.min(MAX_WIDTH, width + 2)}" ` +
      'customWidth="1"/>'
    );
    const header = columns.map(({ name, letters }) =>
      `<c r="${letters}1" s="${STYLES.header}" t="inlineStr">${inlineString(name)}</c>`
    );
    return `${start}<dimension ref="A1:${last.letters}${this.#rowCount}"/>${FROZEN_HEADER}` +
      `<cols>${widths.join("")}</cols><sheetData><row r="1">${header.join("")}</row>`;
  }

  get tail(): string {
    return "</sheetData></worksheet>";
  }

  #toXml(cell: Cell, column: Column, row: number): string {
    const start = `<c r="${column.letters}${row}"`;
    switch (cell.kind) {
      case "boolean":
        return `${start} t="b"><v>${cell.text}</v></c>`;
      case "number":
        column.width = Math.max(column.width, cell.width);
        return `${start}${cell.style === 0 ? "" : ` s="${cell.style}"`}><v>${cell.text}</v></c>`;
      case "text": {
        const { text } = cell;
        checkLength(text, column.name);
        column.width = Math.max(column.width, text.length);
        const style = LOOKS_LIKE_FORMULA.test(text) ? ` s="${STYLES.quoted}"` : "";
        return `${start}${style} t="inlineStr">${inlineString(text)}</c>`;
      }
      default: {
        const rest: never = cell;
        return rest;
      }
    }
  }

  #columnOf(name: string): Column {
    const known = this.#columns.get(name);
    if (known !== undefined) return known;
    const index = this.#columns.size;
    const { sheetColumns } = STEP_LIMITS;
    if (index >= sheetColumns) {
      throw new SheetLimitError(
        `sheet ${quote(this.name)} would have more than ${sheetColumns} columns, the limit of ` +
          "Excel; select fewer columns, or write JSON lines",
      );
    }
    checkLength(name, name.slice(0, 20));
    const width = Math.max("FALSE".length, name.length);
    const column = { name, index, letters: lettersOf(index), width };
    this.#columns.set(name, column);
    return column;
  }
}

function lettersOf(index: number): string {
  const before = index < 26 ? "" : lettersOf(Math.floor(index / 26) - 1);
  return before + String.fromCharCode(0x41 + index % 26);
}
