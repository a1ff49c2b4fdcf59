/** The snapshot from which `copy --data-dir` reads. */
import type { Run } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  type Order,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotTable,
  type TableRules,
} from "../../databases/nightly/snapshot.ts";
import type { SourceOptions } from "../../databases/polling/options.ts";
import type { Facts } from "../../databases/polling/polled.ts";
import type { StepStatus } from "../../steps/step.ts";
import type { Table } from "./binlog/catalog.ts";
import { MysqlScanner } from "./binlog/logged_database.ts";
import { formatOf } from "./binlog/logged_tables.ts";
import { takeSnapshot } from "./binlog/server.ts";
import { compareKey } from "./columns/key_order.ts";
import { type NamedColumn, toColumn } from "./columns/result_columns.ts";
import { textOf } from "./columns/read_values.ts";
import { toField } from "./columns/types.ts";
import { withZeroDates, type ZeroDates } from "./columns/zero_dates.ts";
import { Client, type Database } from "./connection/database.ts";
import { parseQuery, quoteTable, quoteText } from "./connection/quote.ts";
import { applyServerSettings, passOnWarnings, UTC } from "./connection/session_settings.ts";
import { MYSQL_LIMITS } from "./limits.ts";
import {
  checkRepeatedHours,
  CLOCKS,
  explainRepeatedName,
  factsOfQuery,
  factsOfTable,
  readFiles,
} from "./read/cursor_facts.ts";
import { columnOf, listOf } from "./read/row_reader.ts";
import { findTables } from "./whole_read.ts";

type Options = SourceOptions & ZeroDates;

const { readMs } = MYSQL_LIMITS;
const NOW = "utc_timestamp(6)";
const LOCAL_TIMES = `${NOW}, ifnull(convert_tz(${NOW}, '${UTC}', @@global.time_zone), ${NOW})`;

export async function openSnapshot(
  options: Options,
  { timeoutMs }: TableRules,
  database: Database,
  { signal, context: { status } }: Run,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const link = cleanUp.use(await database.connect(signal));
  // The server can compute for long between two rows, which is no outage.
  const client = new Client(link, { signal, limitMs: readMs, slowMs: readMs });
  await client.execute(`set lock_wait_timeout = ${Math.ceil(timeoutMs / 1_000) + 1}`);
  await takeSnapshot(client);
  await client.execute("savepoint night");
  const session = new Session(new MysqlScanner(client, database), options, status);
  const { query } = options;
  const { tables = [], skipped = [] } = query === undefined
    ? await findTables(client, options, status)
    : {};
  const opened = new Map<SnapshotTable, Table | undefined>();
  for (const table of query === undefined ? tables : [undefined]) {
    opened.set(await session.open(table), table);
  }
  return {
    tables: [...opened.keys()],
    skipped,
    select: (statement) => client.rows(statement),
    readFacts: async (columns) =>
      query === undefined
        ? await readFacts(client, columns.map(([it, column]) => [opened.get(it) as Table, column]))
        : [factsOfQuery(client.server, query)],
    reset: () => session.reset(),
  };
}

class Session {
  /** The mode of the connection, while it has that of the server. */
  #ownMode: string | undefined;

  constructor(
    private readonly scanner: MysqlScanner,
    private readonly options: Options,
    private readonly status: StepStatus,
  ) {}

  /** `table` is undefined for the query. */
  async open(table: Table | undefined): Promise<SnapshotTable> {
    const { scanner, scanner: { client }, options, status } = this;
    const subject = table === undefined
      ? "the query"
      : table.facts.isView
      ? `view ${table.name}`
      : undefined;
    const from = `${
      table ? quoteTable(table.sqlName) : `(${parseQuery(options.query ?? "", client.server).text})`
    } t`;
    const isInZone = subject !== undefined && await this.#enter(subject);
    const found: readonly NamedColumn[] = table?.columns ??
      (await client.link.describe(`select t.* from ${from}`, client.wait).catch(
        explainRepeatedName,
      )).map(toColumn);
    if (subject !== undefined) await this.reset();
    const key = table?.key ?? [];
    const typed = withZeroDates(found, key, options).map((it) => ({ ...it, isInZone }));
    const columns = typed.map(toSnapshotColumn);
    return {
      name: table,
      columns,
      key,
      from,
      rowSql: `concat_ws(',', ${columns.map(({ textSql }) => `ifnull(crc32(${textSql}), -1)`)})`,
      ...subject && { enter: async () => void await this.#enter(subject) },
      orderBy(given) {
        const cursor = given.map((it) => typed[columns.indexOf(it)] as NamedColumn);
        if (isInZone) {
          checkRepeatedHours({ subject, columns: typed, cursor }, client.server, status);
        }
        return Promise.resolve(orderOf(cursor));
      },
      prepare: (scans) =>
        Promise.resolve({
          format: formatOf(typed, key, undefined),
          async *read(scan) {
            if (table !== undefined && subject === undefined && scan === scans[0]) {
              await scanner.lock(table);
            }
            for await (
              const rows of scanner.stream(`select ${listOf(typed)} ${clausesOf({ from }, scan)}`)
            ) yield { rows };
            if (subject !== undefined) await passOnWarnings(client, subject, status);
          },
        }),
    };
  }

  async reset(): Promise<void> {
    const { execute } = this.scanner.client;
    await execute("rollback to savepoint night");
    if (this.#ownMode === undefined) return;
    await execute(`set sql_mode = ${quoteText(this.#ownMode)}, time_zone = '${UTC}'`);
    this.#ownMode = undefined;
  }

  /** Returns whether the session has left UTC. */
  async #enter(subject: string): Promise<boolean> {
    const { client } = this.scanner;
    this.#ownMode ??= String((await client.rows("select @@sql_mode"))[0]?.[0]);
    return await applyServerSettings(client, this.options, subject, this.status);
  }
}

function toSnapshotColumn(column: NamedColumn): SnapshotColumn {
  const { name, isNotNull } = column;
  const sql = columnOf(column);
  const type = JSON.stringify(toField(name, column, true).type);
  return { name, type, isNullable: !isNotNull, sql, textSql: textOf(sql, column) };
}

function orderOf(cursor: readonly NamedColumn[]): Order {
  const first = cursor[0] as NamedColumn;
  const clock = CLOCKS[first.family];
  const limits = clock === "instant" ? { possibly: NOW, probably: NOW, certainly: NOW } : {
    possibly: `least(${LOCAL_TIMES})`,
    probably: `greatest(${LOCAL_TIMES}) + interval 1 minute`,
    certainly: `${NOW} + interval 14 hour`,
  };
  return {
    clock,
    compare: (operator, values) =>
      compareKey(cursor.map((it) => [columnOf(it), it]), operator, values),
    isFuture: (certainty) =>
      clock === undefined ? "false" : `${columnOf(first)} > ${limits[certainty]}`,
  };
}

async function readFacts(
  client: Client,
  columns: readonly (readonly [Table, string])[],
): Promise<Facts[]> {
  const rising = columns.filter(([table, name]) =>
    table.columns.some((it) => it.name === name && it.isAutoIncrement)
  );
  const files = await readFiles(client, rising.map(([table]) => table));
  return columns.map((it) => {
    const [table, column] = it;
    return factsOfTable(
      client.server,
      table,
      rising.includes(it) ? { column, file: files[rising.indexOf(it)] ?? null } : undefined,
    );
  });
}
