import { Buffer } from "node:buffer";
import { formatValue } from "../../config/mod.ts";
import { quoteTable } from "../sql/column_types.ts";
import type { Row } from "../sql/rows.ts";
import { type Dialect, type TableOptions, TableShape } from "../sql/table_shape.ts";
import { query, type Sql, sqlState } from "./client.ts";

const DIALECT: Dialect = {
  types: {
    number: "numeric",
    string: "text",
    timestamp: "timestamptz",
    boolean: "boolean",
    json: "jsonb",
  },
  isCaseSensitive: true,
  addColumns: (table, columns) => {
    const changes = columns.map((column) => `add column if not exists ${column}`);
    return [`alter table ${table} ${changes.join(", ")}`];
  },
};

/** Another connection has created the same at the same time. */
const EXISTS_ALREADY: readonly string[] = ["23505", "42P07", "42701"];
const MAX_ROUNDS = 3;
/** PostgreSQL cuts longer names off without an error. */
const NAME_BYTES = 63;
const INVALID_NAME = /^(?:|[cx]min|[cx]max|ctid|tableoid)$|\0/;

/** Returns the shape of the table after what `rows` need was added to it. */
export async function prepareTable(
  sql: Sql,
  options: TableOptions,
  rows: readonly Row[],
  previous: TableShape | undefined,
  signal: AbortSignal,
): Promise<TableShape> {
  // Another connection can create the table first, with other columns.
  for (let round = 1;; round++) {
    const shape = new TableShape(
      DIALECT,
      options,
      await readColumns(sql, options, signal),
      previous,
    );
    const statements = shape.missingFor(rows);
    if (statements.length === 0) return shape;
    if (round > MAX_ROUNDS) {
      throw new Error(`cannot add the missing columns to table ${options.table}`);
    }
    for (const statement of statements) {
      try {
        await query(sql, statement, [], signal);
      } catch (error) {
        if (!EXISTS_ALREADY.includes(sqlState(error) ?? "")) throw error;
      }
    }
  }
}

/** Why the members of a record cannot be columns; undefined if they can. */
export function checkNames(names: readonly string[]): string | undefined {
  const invalid = names.find((name) => INVALID_NAME.test(name) || isTooLong(name));
  if (invalid === undefined) return undefined;
  return `${
    formatValue(invalid)
  } cannot be a column: a name has 1 to ${NAME_BYTES} bytes and is not ` +
    "that of a system column; rename the member";
}

function isTooLong(name: string): boolean {
  // A UTF-16 unit has at most 3 bytes.
  return 3 * name.length > NAME_BYTES && Buffer.byteLength(name) > NAME_BYTES;
}

async function readColumns(
  sql: Sql,
  options: TableOptions,
  signal: AbortSignal,
): Promise<string[]> {
  const columns = await query<{ readonly name: string }>(
    sql,
    "select attname as name from pg_attribute where attrelid = to_regclass($1) and attnum > 0 " +
      "and not attisdropped",
    [quoteTable(options.table)],
    signal,
  );
  return columns.map(({ name }) => name);
}
