/** What to do about the values of MySQL that PostgreSQL cannot hold. */
import { STEP_ADVICE } from "../../../steps/advice.ts";
import { quoteName, quoteTable } from "../../../steps/database/sql/column_types.ts";
import type { RefusedValue } from "../../../steps/database/sql/dialect.ts";
import type { PostgresColumn } from "./table.ts";

export function remedyFor(refused: RefusedValue<PostgresColumn>): string | undefined {
  const { table, column, json, hasKey, run } = refused;
  const name = quoteName(column.name);
  const retype = (type: string, value: string) =>
    run(`alter table ${quoteTable(table)} alter ${name} type ${type} using ${value}`);
  if (json.includes("\\u0000")) return STEP_ADVICE.replaceNul;
  if (column.baseType === "time") return retype("interval", `${name}::interval`);
  if (!/^(date|timestamp|timestamptz)$/.test(column.baseType)) return undefined;
  // The rows that have arrived get the notation of the source, so that `verify` finds them equal.
  const asText = column.baseType === "timestamptz"
    ? `(to_json(${name} at time zone 'UTC') #>> '{}') || '+00:00'`
    : `to_json(${name}) #>> '{}'`;
  const isZero = /^"(0000|\d+-00|\d+-\d+-00)/.test(json) && hasKey && !column.isPrimaryKey;
  return `${isZero ? "give the source `zeroDates: null`, or " : ""}${retype("text", asText)}`;
}
