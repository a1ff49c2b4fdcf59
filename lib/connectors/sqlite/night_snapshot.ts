/** The snapshot from which `copy --data-dir` reads. The rows wait in a spool, so that no lock waits for the sink. */
import type { DatabaseSync } from "node:sqlite";
import type { Run, Tuple } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  type Order,
  type PreparedTable,
  type Scan,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotTable,
  subjectOf,
} from "../../databases/nightly/snapshot.ts";
import type { Cursor } from "../../databases/polling/cursor.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { WholeOptions } from "../../databases/whole/options.ts";
import { compareCursor, factsOf, isPlainRowId, literalOf } from "./cursor_facts.ts";
import { CursorNotation } from "./cursor_notation.ts";
import { beginReading } from "./read_only_file.ts";
import { profilesOf, RowSpool } from "./row_spool.ts";
import { openSourceFile } from "./source_file.ts";
import { findTables, type SourceTable } from "./source_tables.ts";
import { formatTable } from "./table_format.ts";

type Reader = { readonly database: DatabaseSync; readonly spool: RowSpool; readonly run: Run };

export async function openSnapshot(
  options: WholeOptions & { readonly path: string },
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const reading = cleanUp.use(new DisposableStack());
  const file = reading.use(await openSourceFile(options.path, run));
  const { database } = file;
  const spool = cleanUp.use(new RowSpool(database, run));
  await beginReading(database, run.context, run.signal);
  const found = findTables(database, options, run.context.status);
  const tables = new Map(found.map((it) => [toSnapshotTable(it, { database, spool, run }), it]));
  return {
    tables: [...tables.keys()],
    skipped: [],
    select: (statement) =>
      Promise.try(() => select(database, statement).map((row): Tuple => row.map(String))),
    readFacts: (columns) =>
      Promise.resolve(columns.map(([it, column]) => {
        const table = tables.get(it) as SourceTable;
        return { ...factsOf(table), reusesValues: isPlainRowId(database, table, column) };
      })),
    reset: () => Promise.resolve(),
    release() {
      file.checkUnchanged();
      reading.dispose();
    },
  };
}

function toSnapshotTable(table: SourceTable, reader: Reader): SnapshotTable {
  const { name, key } = table;
  const columns = table.columns.map(({ name, type, isNotNull }): SnapshotColumn => {
    const sql = `r.${quoteName(name)}`;
    const isRowId = type === "integer" && `${key}` === name;
    return { name, type, isNullable: !isNotNull && !isRowId, sql, textSql: `quote(${sql})` };
  });
  const names = columns.map((it) => quoteName(it.name));
  const from = name === undefined
    ? `(with conveyor_source (${names}) as (${table.select}) select * from conveyor_source) r`
    : `main.${quoteName(name.name)} r`;
  const own: SnapshotTable = {
    name,
    columns,
    key,
    from,
    rowSql: columns.map(({ textSql }) => textSql).join(),
    orderBy: (cursor) => Promise.try(() => readOrder(own, cursor, reader)),
    prepare: (scans) => prepare(table, own, scans, reader),
  };
  return own;
}

/** Times are text, so their notations say what the column is. */
function readOrder(
  table: SnapshotTable,
  cursor: readonly SnapshotColumn[],
  { database, run }: Reader,
): Order {
  const { sql, name, type } = cursor[0] as SnapshotColumn;
  const form = `iif(typeof(${sql}) = 'text', length(${sql}) || substr(${sql}, 11, 1) || ` +
    `ltrim(substr(${sql}, 12), '0123456789:.'), typeof(${sql}))`;
  const isRowId = type === "integer" && `${table.key}` === name;
  const examples = isRowId
    ? []
    : select(database, `select min(${sql}) from ${table.from} group by ${form} limit 1000`);
  const notation = new CursorNotation();
  for (const [value] of examples) notation.add(value);
  const column = `column "${name}" of ${subjectOf(table)}`;
  run.context.status.report({
    kind: "warning",
    code: "cursor_misses_rows",
    key: column,
    text: notation.findWarning(column),
  });
  const { clock } = notation;
  return {
    clock,
    compare: (operator, values) => compareCursor(cursor.map((it) => it.sql), operator, values),
    isFuture(certainty) {
      const limit = certainty === "possibly"
        ? "min(julianday(), julianday('now', 'localtime'))"
        : "julianday('now', '+14 hours')";
      return clock === undefined ? "false" : `coalesce(julianday(${sql}) > ${limit}, false)`;
    },
  };
}

/** A column gets the type of all its values, also of the rows that earlier runs have copied. */
async function prepare(
  table: SourceTable,
  own: SnapshotTable,
  scans: readonly Scan[],
  { spool, run }: Reader,
): Promise<PreparedTable> {
  const profiles = profilesOf(table);
  for (const scan of scans) {
    const places = scan.order.map((it) => own.columns.indexOf(it));
    await spool.add(
      scan,
      `select * ${clausesOf(own, scan)}`,
      profiles,
      (row) => places.map((i) => literalOf(row[i])),
    );
  }
  const isRead = ["false", ...scans.map(({ where }) => `(${where})`)].join(" or ");
  await spool.survey(`select * from ${own.from} where (${isRead}) is not true`, profiles);
  const { format, toTuple } = formatTable(table, profiles, run.context.status);
  return {
    format,
    lastId: table.lastId,
    async *read(scan) {
      for await (const rows of spool.read(scan)) {
        yield {
          rows: rows.map(toTuple),
          cursorAt: (index) => rows[index]?.slice(profiles.length) as Cursor,
        };
      }
    },
  };
}

function select(database: DatabaseSync, sql: string): unknown[][] {
  const statement = database.prepare(sql);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  return statement.all() as unknown as unknown[][];
}
