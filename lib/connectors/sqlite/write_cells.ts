/** Writes cells, with the result that `writeRows` has for their records. */
import type { DatabaseSync } from "node:sqlite";
import { type CellRows, LITERAL_CELL, MARKED_CELL, PLAIN_CELL } from "../../model/record/mod.ts";
import { readShortFloat, readUnscaled } from "../../model/values/mod.ts";
import type { TableCells } from "../../databases/sql/write/bulk.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { Cell, Cells } from "../../databases/sql/dialect.ts";
import type { Work } from "../../steps/in_slices.ts";
import type { SqliteColumn, SqliteShape } from "./table.ts";
import { fromField, toValue, type Value } from "./values.ts";
import { createWriter, isView, prepare } from "./write_rows.ts";

/** Returns the value of a column in the row that starts with the cell `first`. */
type ReadValue = (first: number) => Value;

/** Values of one statement. Each call of the driver costs as much as binding several. */
const STATEMENT_VALUES = 400;

export function* writeCells(
  database: DatabaseSync,
  shape: SqliteShape,
  placed: TableCells<SqliteColumn>,
  cells: Cells<SqliteColumn>,
  blobs: boolean,
): Work<void> {
  const { first: { table }, rows: { rowCount }, places } = placed;
  const own = cells.of(placed.first, shape);
  const columns = [...places.keys()];
  const readers = new Map(columns.map((it) => [it, readerOf(placed, it, own.get(it)!, blobs)]));
  const width = columns.length;
  const size = shape.key.length === 0 && !seesEachRow(database, table)
    ? Math.floor(STATEMENT_VALUES / width)
    : 1;
  const jointCount = size > 1 ? rowCount - rowCount % size : 0;
  let writtenCount = jointCount > 0
    ? yield* insertJointly(database, table, readers, size, jointCount)
    : 0;
  const write = createWriter(database, quoteName(table), columns, shape, false);
  for (let row = jointCount; row < rowCount; row++) {
    yield;
    if (write((column) => (readers.get(column) as ReadValue)(row * width))) writtenCount++;
  }
  if (writtenCount < rowCount && !isView(database, table)) {
    cells.noteSkipped(table, rowCount - writtenCount);
  }
}

/** Inserts the first `rowCount` rows, `size` at a time. Returns the number that SQLite has counted. */
function* insertJointly(
  database: DatabaseSync,
  table: string,
  byColumn: ReadonlyMap<SqliteColumn, ReadValue>,
  size: number,
  rowCount: number,
): Work<number> {
  const readers = [...byColumn.values()];
  const names = Array.from(byColumn.keys(), ({ name }) => quoteName(name));
  const rows = new Array<string>(size).fill(`(${names.map(() => "?")})`);
  const insert = prepare(database, `insert into ${quoteName(table)} (${names}) values ${rows}`);
  const values = new Array<Value>(size * readers.length).fill(null);
  let count = 0;
  for (let first = 0; first < rowCount * readers.length; first += values.length) {
    yield;
    readValues(readers, first, values);
    count += Number(insert.run(...values).changes);
  }
  return count;
}

function readValues(readers: readonly ReadValue[], first: number, values: Value[]): void {
  for (let at = 0; at < values.length; at += readers.length) {
    for (let i = 0; i < readers.length; i++) values[at + i] = (readers[i] as ReadValue)(first + at);
  }
}

function readerOf(
  { rows, places }: TableCells<SqliteColumn>,
  column: SqliteColumn,
  { check, field }: Cell,
  blobs: boolean,
): ReadValue {
  const place = places.get(column) as number;
  const keepsText = check === undefined &&
    (column.affinity === "text" || column.affinity === "none");
  const takesNumbers = check === undefined && column.affinity !== "text";
  return (first) => {
    const cell = first + place;
    const kind = rows.kindAt(cell);
    if (keepsText && (kind === PLAIN_CELL || kind === MARKED_CELL)) {
      return fromField(rows.textAt(cell), field, column, blobs);
    }
    const number = takesNumbers && kind === LITERAL_CELL
      ? readNumber(rows, cell, column)
      : undefined;
    if (number !== undefined) return number;
    const json = rows.jsonAt(cell);
    return fromField(toValue(check ? check(json) : json, column), field, column, blobs);
  };
}

/** Returns what `toValue` has for a number of up to 15 digits. Undefined if the cell needs that function. */
function readNumber(rows: CellRows, cell: number, { affinity }: SqliteColumn): Value | undefined {
  const start = rows.startAt(cell);
  const end = rows.endAt(cell);
  const integer = readUnscaled(rows.bytes, start, end, 0, false);
  // The driver binds a number as a float, which a view does not convert.
  if (!Number.isNaN(integer)) return affinity === "real" ? integer : BigInt(integer);
  const float = readShortFloat(rows.bytes, start, end);
  // With the affinity of numbers, `2.0` is an integer.
  return Number.isNaN(float) || Number.isInteger(float) ? undefined : float;
}

/** A foreign key is checked at the end of a statement, and a trigger or a default can tell statements apart. */
function seesEachRow(database: DatabaseSync, table: string): boolean {
  const select = `select 1 from pragma_foreign_key_list(?1)
    union all select 1 from pragma_table_info(?1) where dflt_value like '%(%'
    union all select 1 from sqlite_schema where type = 'trigger' and tbl_name = ?1 collate nocase`;
  return prepare(database, select).get(table) !== undefined;
}
