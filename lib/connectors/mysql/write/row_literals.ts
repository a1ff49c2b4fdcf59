/** The values of a row as the literals of a statement. */
import type { Cell, RowCells } from "../../../databases/sql/dialect.ts";
import { invalidValue, type Row } from "../../../databases/sql/rows.ts";
import { lacksZone } from "../../../databases/sql/write/value_checks.ts";
import { stringOf } from "../../../model/record/mod.ts";
import { WriteError } from "../../../steps/write_records.ts";
import type { MysqlColumn } from "../columns/table.ts";
import { quoteText } from "../connection/quote.ts";
import { isNegativeZero, toLiteral, toText } from "../columns/write_values.ts";

/** A value does not fit its column, so no row has it. */
export class Misfit extends WriteError {}

const PLAIN_STRING = /^"[^'\\]*$/;

/**
 * Returns a function that gives a row the result of `literalOf` for each column, in parentheses. `values`: the
 * JSON of the row's fields.
 */
export function rowLiterals(
  columns: readonly MysqlColumn[],
  names: readonly string[],
  cells: RowCells<MysqlColumn>,
): (row: Row, values: readonly string[]) => string {
  const places = columns.map((column) => {
    const cell = cells.get(column) as Cell;
    const takesAnyString = column.family === "string" && column.base !== "char";
    return { column, cell, index: names.lastIndexOf(cell.name), takesAnyString };
  });
  return (row, values) => {
    let text = "";
    for (const { column, cell, index, takesAnyString } of places) {
      const given = values[index] as string;
      const json = cell.check === undefined ? given : cell.check(given);
      const isFirst = text === "";
      text += takesAnyString && PLAIN_STRING.test(json)
        ? `${isFirst ? "('" : ",'"}${json.slice(1, -1)}'`
        : `${isFirst ? "(" : ","}${literalOf(json, row, column, cell)}`;
    }
    return `${text})`;
  };
}

/** `json` has passed the check of its cell. Throws WriteError. */
export function literalOf(
  json: string,
  row: Row,
  column: MysqlColumn,
  cell: Cell | undefined,
): string {
  if (json === "null") return nullOf(row, column, cell?.name ?? column.name);
  try {
    const value = cell?.isJsonText ? stringOf(json) : withoutPadding(json, column, cell);
    const text = toText(value, column, cell?.field?.type);
    // The server reads it in the zone of the session.
    if (column.isInZone && column.family === "timestamp" && lacksZone(json)) return quoteText(text);
    return toLiteral(isNegativeZero(json, column) ? "-0" : text, column);
  } catch (error) {
    throw error instanceof WriteError ? new Misfit(error.data, "record") : error;
  }
}

/** PostgreSQL pads `char(n)` with spaces and MySQL removes them. They mean nothing on either side. */
function withoutPadding(json: string, { base }: MysqlColumn, cell: Cell | undefined): string {
  if (base !== "char" || !json.endsWith(' "')) return json;
  const { name = "" } = cell?.field?.native ?? {};
  const isPadded = /^(character\(\d+\)|bpchar)$/.test(name);
  return isPadded ? json.replace(/ +"$/, '"') : json;
}

function nullOf(row: Row, { family, isNotNull }: MysqlColumn, field: string): string {
  if (family === "json" && (isNotNull || row.literals?.get(field)?.literal?.trim() === "null")) {
    return "'null'";
  }
  // A `timestamp` can take the current time for it.
  if (!isNotNull || family !== "timestamp") return "null";
  throw invalidValue(field, "null", "is not allowed in its column");
}
