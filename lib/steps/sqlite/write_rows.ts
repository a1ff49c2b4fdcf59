import type { DatabaseSync, StatementSync } from "node:sqlite";
import { onConflict, quoteName } from "../sql/column_types.ts";
import { type Row, splitIntoRuns } from "../sql/rows.ts";
import type { TableOptions } from "../sql/table_shape.ts";
import { unavailable } from "./errors.ts";
import type { SqliteColumn, SqliteShape } from "./table.ts";
import { toValue, twinOf, type Value } from "./values.ts";

type WriteRow = (valueOf: (column: SqliteColumn) => Value) => void;

/** Writes the rows one by one. */
export function writeRows(
  database: DatabaseSync,
  options: TableOptions,
  shape: SqliteShape,
  rows: readonly Row[],
): void {
  const writers = new Map<string, WriteRow>();
  for (const run of splitIntoRuns(rows, (row) => shape.columnsOf(row))) {
    const names = run.columns.map(({ name }) => name).join("\0");
    const write = writers.get(names) ?? createWriter(database, options, run.columns);
    writers.set(names, write);
    for (const { object, names } of run.rows) {
      const fieldOf = (column: SqliteColumn) => names.find((name) => shape.find(name) === column);
      write((column) =>
        toValue(object.get(column.name) ?? object.get(fieldOf(column) ?? "") ?? "null", column)
      );
    }
  }
}

function createWriter(
  database: DatabaseSync,
  options: TableOptions,
  columns: readonly SqliteColumn[],
): WriteRow {
  const table = quoteName(options.table);
  const inserted = columns.filter(({ isGenerated }) => !isGenerated);
  const updated = inserted.filter(({ isKey }) => !isKey);
  const key = columns.filter(({ isKey }) => isKey);
  const insert = prepare(
    database,
    `insert into ${table} (${inserted.map(({ name }) => quoteName(name)).join(", ")})
     values (${inserted.map(() => "?").join(", ")})
     ${onConflict(options.key, updated.map(({ name }) => name))}`,
  );
  if (key.length === 0) return (valueOf) => void insert.run(...inserted.map(valueOf));

  // An insert checks its row before it looks for the key, so existing rows need an update.
  const hasKey = key.map(({ name, affinity }) =>
    `${quoteName(name)} ${affinity === "none" ? "in (?, ?)" : "= ?"}`
  ).join(" and ");
  const find = prepare(database, `select 1 from ${table} where ${hasKey}`);
  const changes = updated.map(({ name }) => `${quoteName(name)} = ?`).join(", ");
  const update = changes === ""
    ? undefined
    : prepare(database, `update ${table} set ${changes} where ${hasKey}`);
  return (valueOf) => {
    const keyValues = key.flatMap((column) => {
      const value = valueOf(column);
      return column.affinity === "none" ? [value, twinOf(value)] : [value];
    });
    if (find.get(...keyValues) === undefined) insert.run(...inserted.map(valueOf));
    else update?.run(...updated.map(valueOf), ...keyValues);
  };
}

/** No record is at fault if the statement does not fit the table. */
function prepare(database: DatabaseSync, statement: string): StatementSync {
  try {
    return database.prepare(statement);
  } catch (error) {
    throw unavailable(error);
  }
}
