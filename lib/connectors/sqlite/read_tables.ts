/** The SQL of SQLite for the reader of tables. The rows wait in a spool, so that no lock waits for the sink. */
import type { DatabaseSync } from "node:sqlite";
import type { Tuple } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  MANY_ROWS,
  type Order,
  type PreparedTable,
  type Scan,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotTable,
  subjectOf,
  type TableRules,
} from "../../databases/tables/snapshot.ts";
import type { Cursor } from "../../databases/tables/cursor.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { TableOptions } from "../../databases/tables/options.ts";
import { compareCursor, factsOf, isPlainRowId, literalOf, waitForWriter } from "./cursor_facts.ts";
import { CursorNotation } from "./cursor_notation.ts";
import { beginReading } from "./read_only_file.ts";
import { profilesOf, RowSpool } from "./row_spool.ts";
import { openSourceFile } from "./source_file.ts";
import { findTables, type SourceTable } from "./source_tables.ts";
import { formatTable } from "./table_format.ts";
import type { Reading, TableDatabase } from "../../databases/tables/snapshot.ts";
import { NEEDS_JOB, unavailable } from "./errors.ts";
import { PermanentError } from "../../steps/step.ts";

type Reader = { readonly database: DatabaseSync; readonly spool: RowSpool; readonly run: Reading };

type Options = TableOptions & { readonly path: string };

export function openDatabase(options: Options, run: Reading): TableDatabase {
  if (run.context.mode.job === undefined) throw new PermanentError(NEEDS_JOB);
  const open = (_: TableRules, cleanUp: AsyncDisposableStack): Promise<Snapshot> =>
    openSnapshot(options, run, cleanUp);
  return { open, toError };
}

function toError(error: unknown): PermanentError {
  return error instanceof PermanentError ? error : new PermanentError(unavailable(error).message);
}

async function openSnapshot(
  options: Options,
  run: Reading,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const reading = cleanUp.use(new DisposableStack());
  const file = reading.use(await openSourceFile(options.path, run));
  const { database } = file;
  const spool = cleanUp.use(new RowSpool(database, run));
  await beginReading(database, run.context, run.signal);
  const found = findTables(database, options, run.context);
  const tables = new Map(found.map((it) => [toSnapshotTable(it, { database, spool, run }), it]));
  return {
    tables: [...tables.keys()],
    skipped: [],
    select: (statement) =>
      Promise.try(() => select(database, statement).map((row): Tuple => row.map(String))),
    readFacts: (columns) =>
      Promise.resolve(columns.map(([it, column]) => {
        const table = tables.get(it) as SourceTable;
        return {
          ...factsOf(table),
          reusesValues: isPlainRowId(database, table, column),
          lacksIndex: lacksIndex(database, it, column),
        };
      })),
    reset: () => Promise.resolve(),
    begin: () => beginReading(database, run.context, run.signal),
    end: () => Promise.try(() => database.exec("commit")),
    readVersion: () => Promise.try(() => select(database, "pragma data_version").join()),
    waitForTransactions: async (limitMs, hasTies) =>
      hasTies ? await waitForWriter(file, run, limitMs) : undefined,
    release() {
      file.checkUnchanged();
      reading.dispose();
    },
  };
}

function lacksIndex(
  database: DatabaseSync,
  { name, from }: SnapshotTable,
  column: string,
): boolean {
  if (name === undefined) return false;
  const plan = select(
    database,
    `explain query plan select 1 from ${from} order by r.${quoteName(column)}`,
  );
  return plan.join().includes("TEMP B-TREE FOR ORDER BY") &&
    select(database, `select 1 from ${from} limit 1 offset ${MANY_ROWS}`).length > 0;
}

function toSnapshotTable(table: SourceTable, reader: Reader): SnapshotTable {
  const { name, key } = table;
  const columns = table.columns.map(({ name, type, isNotNull }): SnapshotColumn => {
    const sql = `r.${quoteName(name)}`;
    const isRowId = type === "integer" && `${key}` === name;
    // `create` gives a column for numbers no type.
    const isNumber = /int|num|dec|^$/.test(type);
    return {
      name,
      type,
      isNullable: !isNotNull && !isRowId,
      isNumber,
      sql,
      textSql: `quote(${sql})`,
    };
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
    hasOwnOrder: true,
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
  { database }: Reader,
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
  const { clock } = notation;
  return {
    clock,
    whyUnsorted: notation.whyUnsorted(column),
    compare: (operator, values) => compareCursor(cursor.map((it) => it.sql), operator, values),
    isFuture(certainty, value = sql) {
      const limit = certainty === "possibly"
        ? "min(julianday(), julianday('now', 'localtime'))"
        : "julianday('now', '+14 hours')";
      return clock === undefined ? "false" : `coalesce(julianday(${value}) > ${limit}, false)`;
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
  const all = `select ${own.columns.map(({ sql }) => sql)}`;
  for (const scan of scans) {
    const places = scan.order.map((it) => own.columns.indexOf(it));
    if (scan.where === "true" && places.length === 0) await spool.add(scan, table.select, profiles);
    else {await spool.add(scan, `${all} ${clausesOf(own, scan)}`, profiles, (row) =>
        places.map((i) =>
          literalOf(row[i])
        ));}
  }
  if (!scans.some(({ where }) => where === "true")) {
    const isRead = ["false", ...scans.map(({ where }) => `(${where})`)].join(" or ");
    await spool.survey(`${all} from ${own.from} where (${isRead}) is not true`, profiles);
  }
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
