/** What to do about a row that PostgreSQL refuses, above all for the values of MySQL that it cannot hold. */
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { RefusedValue } from "../../../databases/sql/dialect.ts";
import type { Table } from "../../../databases/sql/table_shape.ts";
import { messageOf, sqlState } from "../connection/errors.ts";
import type { PostgresColumn, PostgresTable } from "./table.ts";

export function remedyForError(error: unknown, table: Table<PostgresColumn>): string | undefined {
  if (sqlState(error) !== "42501" || !/row-level security/.test(messageOf(error))) return undefined;
  const { role } = table as PostgresTable;
  return `its policies apply to the mirror; run \`alter role ${role} bypassrls\`, or connect as a role that has it`;
}

export function remedyFor(refused: RefusedValue<PostgresColumn>): string | undefined {
  const { table, column, json, hasKey, isCreated, run } = refused;
  const name = quoteName(column.name);
  const retype = (type: string, value: string) =>
    run(`alter table ${quoteTable(table)} alter ${name} type ${type} using ${value}`);
  if (json.includes("\\u0000")) {
    if (column.isPrimaryKey) return "remove the null character from the key";
    return `add ${table}.${column.name} to the sink's convert, with strip_nul`;
  }
  if (column.baseType === "time") return retype("interval", `${name}::interval`);
  if (!/^(date|timestamp|timestamptz)$/.test(column.baseType)) return undefined;
  const isZero = /^"(0000|\d+-00|\d+-\d+-00)/.test(json) && hasKey && !column.isPrimaryKey;
  if (!isCreated) {
    const allowNull = run(`alter table ${quoteTable(table)} alter ${name} drop not null`);
    if (!isZero) return "add the table to the source's exclude";
    return `give the source \`zeroDates: null\`${column.isNotNull ? ` and ${allowNull}` : ""}`;
  }
  // The rows that have arrived get the notation of the source, so that `verify` finds them equal.
  const asText = column.baseType === "timestamptz"
    ? `(to_json(${name} at time zone 'UTC') #>> '{}') || '+00:00'`
    : `to_json(${name}) #>> '{}'`;
  return `${isZero ? "give the source `zeroDates: null`, or " : ""}${retype("text", asText)}`;
}
