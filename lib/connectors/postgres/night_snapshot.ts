/** The snapshot from which `copy --data-dir` reads. */
import type { Run, Tuple } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  type Order,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotTable,
  type TableRules,
} from "../../databases/nightly/snapshot.ts";
import type { SourceOptions } from "../../databases/polling/options.ts";
import type { Relation } from "../../databases/polling/polled.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import { numberRepeated } from "../../databases/whole/statement.ts";
import { ENTER_SERVER_ZONE, SERVER_ZONE } from "./connection/server_zone.ts";
import type { TypedColumn } from "./read/fields.ts";
import { warnOfPolicies } from "./read/policies.ts";
import {
  columnOf,
  compareCursor,
  parseQuery,
  readFactsOfQuery,
  readFactsOfTables,
} from "./read/relation.ts";
import { Link } from "./replication/link.ts";
import { loadFormat } from "./replication/published_tables.ts";
import { copyRows, fromOf, PostgresScanner } from "./replication/snapshot.ts";
import { quotedNameOf, type Table } from "./replication/tables.ts";
import {
  checkView,
  COMPUTES,
  explain,
  findTables,
  needsServerZone,
  queryOf,
  uniqueKeyOf,
} from "./whole_read.ts";

type Source = {
  /** Undefined for a query. */
  readonly table: Table | undefined;
  readonly from: string;
  readonly columns: readonly TypedColumn[];
  readonly isInZone: boolean;
};

/** By the id of the type. */
const CLOCKS = new Map<number | undefined, Relation["clock"]>([[1184, "instant"], [1114, "local"], [
  1082,
  "date",
]]);
const FIRST_USER_TYPE = 16_384;
const LOCAL_TIMES = "now() at time zone 'UTC', now() at time zone coalesce(nullif(" + SERVER_ZONE +
  ", ''), current_setting('TimeZone'))";

export async function openSnapshot(
  options: SourceOptions,
  { timeoutMs }: TableRules,
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const link = cleanUp.use(await Link.openSnapshot(options, run.context, run.signal));
  const { query } = options;
  const { tables = [], skipped = [] } = query === undefined ? await findTables(link, options) : {};
  const sources: Source[] = [];
  if (query !== undefined) sources.push(await openQuery(link, query, options, run).catch(explain));
  for (const table of tables) sources.push(await openTable(link, table, options, run));
  await link.query(
    `set local lock_timeout = ${Math.min(timeoutMs + 1, 2 ** 31 - 1)}; savepoint night`,
  );
  return {
    tables: sources.map((source) => toSnapshotTable(link, source)),
    skipped,
    select: async (statement) =>
      (await link.query<object>(statement, COMPUTES)).map((row): Tuple => Object.values(row)),
    readFacts: async (columns) =>
      query === undefined
        ? await readFactsOfTables(
          queryOf(link),
          columns.map(([it, column]) => [quotedNameOf(it.name!), column]),
        )
        : [await readFactsOfQuery(queryOf(link), query)],
    reset: async () => void await link.query("rollback to night"),
  };
}

async function openTable(
  link: Link,
  table: Table,
  options: SourceOptions,
  run: Run,
): Promise<Source> {
  const isInZone = await checkView(link, table, options, run);
  return { table, from: `${fromOf(table)} r`, columns: table.columns, isInZone };
}

async function openQuery(
  link: Link,
  query: string,
  options: SourceOptions,
  run: Run,
): Promise<Source> {
  const from = `(${parseQuery(query).text}) r`;
  const isInZone = await needsServerZone(link, "the query", options, run);
  await warnOfPolicies((it) => link.query(it), "the query", from, run.context.status);
  const found = await link.describe(`select * from ${from}`);
  const names = numberRepeated(found.map(({ name }) => name));
  const columns = found.map((it, i) => ({ ...it, name: names[i] ?? it.name }));
  return { table: undefined, from: `${from} (${names.map(quoteName)})`, columns, isInZone };
}

function toSnapshotTable(link: Link, source: Source): SnapshotTable {
  const { table, from, isInZone } = source;
  const key = table === undefined ? [] : uniqueKeyOf(table);
  const columns = source.columns.map(
    ({ name, type, modifier, id = 0, isNullable = true }): SnapshotColumn => {
      const sql = columnOf(name);
      return { name, type: `${type} ${modifier} ${id}`, isNullable, sql, textSql: `${sql}::text` };
    },
  );
  return {
    name: table,
    columns,
    key,
    from,
    rowSql: "hashtextextended(row(r.*)::text, 0)::text",
    ...isInZone && { enter: async () => void await link.query(ENTER_SERVER_ZONE) },
    orderBy: (cursor) => readOrder(link, source, cursor.map(({ name }) => name)),
    prepare: async (scans) => ({
      format: await loadFormat(queryOf(link), source.columns, key, undefined, isInZone),
      async *read(scan) {
        if (table !== undefined && scan === scans[0]) await new PostgresScanner(link).lock(table);
        const select = `select ${columns.map(({ sql }) => sql)} ${clausesOf(source, scan)}`;
        for await (const rows of copyRows(link, select, COMPUTES)) yield { rows };
      },
    }),
  };
}

async function readOrder(
  link: Link,
  { from, columns }: Source,
  names: readonly string[],
): Promise<Order> {
  const first = columns.find(({ name }) => name === names[0]) as TypedColumn;
  const sql = columnOf(first.name);
  // A result has the base type of a domain.
  const [described] = first.type < FIRST_USER_TYPE
    ? [first]
    : await link.describe(`select ${sql} from ${from}`);
  const clock = CLOCKS.get(described?.type);
  const limits = clock === "instant"
    ? {
      possibly: "statement_timestamp()",
      probably: "statement_timestamp()",
      certainly: "statement_timestamp()",
    }
    : {
      possibly: `least(${LOCAL_TIMES})`,
      probably: `greatest(${LOCAL_TIMES}) + interval '1 minute'`,
      certainly: "now() + interval '14 hours'",
    };
  return {
    clock,
    compare: (operator, cursor) => compareCursor(names, operator, cursor),
    isFuture: (certainty) => clock === undefined ? "false" : `${sql} > ${limits[certainty]}`,
  };
}
