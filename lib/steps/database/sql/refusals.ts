/** A database names the column of a refused value, or the value, or neither. A dead letter names both. */
import { textOf } from "../../../model/values/mod.ts";
import { shortValue } from "../../changed_values.ts";
import { WriteError } from "../../write_records.ts";
import { fitOfColumn } from "./cells.ts";
import type { Dialect } from "./dialect.ts";
import type { Row } from "./rows.ts";
import type { Column, TableShape } from "./table_shape.ts";

/** `error`: the answer of the database to this row alone. */
export function withField<C extends Column>(
  error: WriteError,
  row: Row,
  table: TableShape<C>,
  dialect: Dialect<C>,
): WriteError {
  const { message } = error;
  const { object } = row;
  const cells = Array.from(table.fieldsOf(row), ([column, name]) => {
    return { column, name, json: object.get(name) ?? "null", values: dialect.valuesOf(column) };
  });
  const [, named] = /(?:\bcolumn |failed: )(\S+)/.exec(message) ?? [];
  const [, quoted] = /"(.*)"/s.exec(message) ?? [];
  const isNamed = (name: string) =>
    ['"', "'", "`"].some((mark) => message.includes(`column ${mark}${name}${mark}`)) ||
    named?.replaceAll("`", "").endsWith(`.${name}`);
  const typed = cells.filter(({ json, values }) => json !== "null" && !values.hasEmptyString);
  const hasValue = ({ json }: { readonly json: string }) =>
    textOf(json) === quoted ||
    (/^[[{]/.test(json) && quoted !== undefined && json.includes(quoted));
  const hasType = ({ column }: { readonly column: C }) =>
    column.type !== "" && message.includes(` ${column.type}`);
  const cell = cells.find(({ column }) => isNamed(column.name)) ??
    typed.filter(hasValue).find(hasType) ?? typed.find(hasValue) ??
    cells.find(({ json, values }) => fitOfColumn(values)?.(json) === "tooLarge") ??
    cells.find(({ json }) => json.includes("\\u0000") && message.includes("\\u0000")) ??
    only(cells.filter(hasType)) ??
    (message.includes("datatype mismatch") ? only(cells.filter(isKey)) : undefined);
  if (cell === undefined) return error;
  const field = `field "${cell.name}" is ${shortValue(cell.json)}`;
  const remedy = cell.values.dateOrder === undefined ? "" : "; a `parse` step reads other formats";
  return new WriteError(`${message}; ${field}${remedy}`, "record");

  function isKey({ column }: { readonly column: C }): boolean {
    return table.table.primaryKey.includes(column.name);
  }
}

function only<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}
