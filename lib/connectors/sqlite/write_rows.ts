import type { DatabaseSync, StatementSync } from "node:sqlite";
import type { Work } from "../../steps/in_slices.ts";
import { valueIn } from "../../databases/sql/write/cells.ts";
import type { Cells } from "../../databases/sql/dialect.ts";
import { splitByOperation, withKey } from "../../databases/sql/changes.ts";
import { NO_UNIQUE_KEY, onConflict, quoteName } from "../../databases/sql/column_types.ts";
import { isPartial, type Row, splitIntoRuns } from "../../databases/sql/rows.ts";
import { TargetError } from "../../steps/write_records.ts";
import { isOfStatement, unavailable } from "./errors.ts";
import type { SqliteColumn, SqliteShape } from "./table.ts";
import { fromField, toValue, twinOf, type Value } from "./values.ts";

/** Returns false if the row needed a change, and SQLite has counted none. */
type WriteRow = (valueOf: (column: SqliteColumn) => Value) => boolean;

/** Writes the rows one by one. `shapes`: by table. */
export function* writeRows(
  database: DatabaseSync,
  shapes: ReadonlyMap<string, SqliteShape>,
  rows: readonly Row[],
  cells: Cells<SqliteColumn>,
  { deletes, blobs }: { readonly deletes: boolean; readonly blobs: boolean },
): Work<void> {
  const writers = new Map<string, WriteRow>();
  for (const part of splitByOperation(rows)) {
    yield;
    const [{ table, op }] = part;
    const shape = shapes.get(table) as SqliteShape;
    // There is nothing to delete in a table that `create` has not made yet.
    if (shape.columns.length === 0 && op !== "upsert") continue;
    if (op === "truncate") {
      prepare(database, `delete from ${quoteName(table)}`).run();
      continue;
    }
    const isByKey = op === "delete" && shape.key.length > 0;
    const columnsOf = (row: Row) => isByKey ? shape.keyColumns() : shape.columnsOf(row);
    for (
      const { columns, rows } of splitIntoRuns(
        deletes ? part.map((it) => withKey(it, shape)) : part,
        columnsOf,
      )
    ) {
      const onlyUpdates = isPartial(rows[0]);
      const id = [op, onlyUpdates, table, ...columns.map(({ name }) => name)].join("\0");
      const create = op === "delete" ? createDeleter : createWriter;
      const write = writers.get(id) ??
        create(database, quoteName(table), columns, shape, onlyUpdates);
      writers.set(id, write);
      let skippedCount = 0;
      for (const row of rows) {
        yield;
        const own = cells.of(row, shape);
        const { object } = row;
        const isApplied = write((column) => {
          const cell = own.get(column);
          return fromField(toValue(valueIn(object, cell), column), cell?.field, column, blobs);
        });
        if (!isApplied) skippedCount++;
      }
      if (skippedCount > 0 && !isView(database, table)) cells.noteSkipped(table, skippedCount);
    }
  }
}

/** SQLite does not count what the triggers of a view write. */
export function isView(database: DatabaseSync, name: string): boolean {
  const statement = "select 1 from sqlite_master where type = 'view' and name = ? collate nocase";
  return prepare(database, statement).get(name) !== undefined;
}

function createDeleter(
  database: DatabaseSync,
  table: string,
  columns: readonly SqliteColumn[],
  { key: keyNames }: SqliteShape,
): WriteRow {
  if (keyNames.length > 0) {
    const remove = prepare(database, `delete from ${table} where ${keyCondition(columns)}`);
    const find = prepare(database, `select 1 from ${table} where ${keyCondition(columns)}`);
    return (valueOf) => {
      const keyValues = keyValuesOf(columns, valueOf);
      return remove.run(...keyValues).changes > 0 || find.get(...keyValues) === undefined;
    };
  }
  const isEqual = columns.map(({ name }) => `${quoteName(name)} is ?`).join(" and ");
  const remove = prepare(
    database,
    `delete from ${table} where _rowid_ = (select _rowid_ from ${table} where ${isEqual} limit 1)`,
  );
  const find = prepare(database, `select 1 from ${table} where ${isEqual}`);
  return (valueOf) => {
    const values = columns.map(valueOf);
    return remove.run(...values).changes > 0 || find.get(...values) === undefined;
  };
}

export function keyCondition(key: readonly SqliteColumn[]): string {
  return key.map(({ name, affinity }) =>
    `${quoteName(name)} ${affinity === "none" ? "in (?, ?)" : "= ?"}`
  ).join(" and ");
}

export function keyValuesOf(
  key: readonly SqliteColumn[],
  valueOf: (column: SqliteColumn) => Value,
): Value[] {
  return key.flatMap((column) => {
    const value = valueOf(column);
    return column.affinity === "none" ? [value, twinOf(value)] : [value];
  });
}

export function createWriter(
  database: DatabaseSync,
  table: string,
  columns: readonly SqliteColumn[],
  { key: keyNames, keepsFirst }: SqliteShape,
  onlyUpdates: boolean,
): WriteRow {
  const inserted = columns.filter(({ isGenerated }) => !isGenerated);
  const updated = keepsFirst ? [] : inserted.filter(({ name }) => !keyNames.includes(name));
  const key = columns.filter(({ name }) => keyNames.includes(name));
  const insert = prepare(
    database,
    `insert into ${table} (${inserted.map(({ name }) => quoteName(name)).join(", ")})
     values (${inserted.map(() => "?").join(", ")})
     ${onConflict(keyNames, updated.map(({ name }) => name))}`,
  );
  if (key.length === 0) return (valueOf) => insert.run(...inserted.map(valueOf)).changes > 0;

  // An insert checks its row before it looks for the key, so existing rows need an update.
  const hasKey = keyCondition(key);
  const find = prepare(database, `select 1 from ${table} where ${hasKey}`);
  const changes = updated.map(({ name }) => `${quoteName(name)} = ?`).join(", ");
  const update = changes === ""
    ? undefined
    : prepare(database, `update ${table} set ${changes} where ${hasKey}`);
  const differs = updated.map(({ name }) => `${quoteName(name)} is not ?`).join(" or ");
  let findStale: StatementSync | undefined;
  return (valueOf) => {
    // Each value is read once, since that counts its changes.
    const known = key.map(valueOf);
    const onceOf = (column: SqliteColumn) => known[key.indexOf(column)] ?? valueOf(column);
    const keyValues = keyValuesOf(key, onceOf);
    if (!onlyUpdates && find.get(...keyValues) === undefined) {
      return insert.run(...inserted.map(onceOf)).changes > 0;
    }
    const values = [...updated.map(valueOf), ...keyValues];
    if (update === undefined || update.run(...values).changes > 0) return true;
    findStale ??= prepare(database, `select 1 from ${table} where (${differs}) and ${hasKey}`);
    return findStale.get(...values) === undefined;
  };
}

/** No record is at fault if the statement does not fit the table. */
export function prepare(database: DatabaseSync, statement: string): StatementSync {
  try {
    return database.prepare(statement);
  } catch (error) {
    const outage = unavailable(error);
    const remedy = outage.message.includes("ON CONFLICT clause") ? NO_UNIQUE_KEY : "";
    throw isOfStatement(error) ? new TargetError(outage.message + remedy, "some") : outage;
  }
}
