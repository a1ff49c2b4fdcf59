/** The SQL of MySQL and MariaDB for the reader of tables. */
import { CatalogChanged } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  type Facts,
  MANY_ROWS,
  type Order,
  type OrderedRows,
  type Scan,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotRows,
  type SnapshotTable,
  type TableRules,
} from "../../databases/tables/snapshot.ts";
import type { SourceOptions } from "../../databases/tables/options.ts";
import { PermanentError, type StepStatus } from "../../steps/step.ts";
import type { Table } from "./binlog/catalog.ts";
import { MysqlScanner } from "./binlog/logged_database.ts";
import { formatOf } from "./binlog/logged_tables.ts";
import { takeSnapshot } from "./binlog/server.ts";
import { compareKey } from "./columns/key_order.ts";
import { type NamedColumn, toColumn } from "./columns/result_columns.ts";
import { textOf } from "./columns/read_values.ts";
import { toField } from "./columns/types.ts";
import { whyNoZeroDates, withZeroDates, type ZeroDates } from "./columns/zero_dates.ts";
import { Client, Database } from "./connection/database.ts";
import { parseQuery, partsOf, quoteTable, quoteText } from "./connection/quote.ts";
import {
  applyServerSettings,
  findUnstatedSetting,
  passOnWarnings,
  UTC,
} from "./connection/session_settings.ts";
import { MYSQL_LIMITS } from "./limits.ts";
import {
  checkRepeatedHours,
  CLOCKS,
  explainRepeatedName,
  factsOfQuery,
  factsOfTable,
  readFiles,
} from "./read/cursor_facts.ts";
import { columnOf, listOf, MysqlRows } from "./read/row_reader.ts";
import { findTables } from "./find_tables.ts";
import type { Reading, TableDatabase } from "../../databases/tables/snapshot.ts";
import { unavailable } from "./connection/errors.ts";
import { waitForTransactions } from "./connection/open_transactions.ts";
import { isTable } from "./columns/table.ts";
import { avoidRepeatedHours, type Result } from "./read/repeated_hours.ts";
import { refuseQuery, startQuery } from "./whole_query.ts";
import { bindQuery } from "./columns/period.ts";

type Options = SourceOptions & ZeroDates;

const { readMs } = MYSQL_LIMITS;
const NOW = "utc_timestamp(6)";
const LOCAL_TIMES = `${NOW}, ifnull(convert_tz(${NOW}, '${UTC}', @@global.time_zone), ${NOW})`;

export function openDatabase(options: Options, run: Reading): TableDatabase {
  const problem = run.context.mode.job ? undefined : whyNoZeroDates(options);
  if (problem !== undefined) throw new PermanentError(problem);
  const open = (rules: TableRules, cleanUp: AsyncDisposableStack): Promise<Snapshot> =>
    openSnapshot(options, rules, cleanUp.use(new Database(options, 1, run.context)), run, cleanUp);
  return { open, toError: unavailable };
}

async function openSnapshot(
  given: Options,
  rules: TableRules,
  database: Database,
  { signal, context, context: { status } }: Reading,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const { form, repeats, timeoutMs } = rules;
  const link = cleanUp.use(await database.connect(signal));
  if (!repeats) cleanUp.defer(() => signal.aborted ? database.cancel(link) : undefined);
  const client = new Client(link, { signal, limitMs: repeats ? timeoutMs : readMs });
  // The server can compute for long between two rows, which must not end a job.
  const patient = repeats ? client : new Client(link, { ...client.wait, slowMs: readMs });
  if (repeats) await client.execute("set session transaction isolation level repeatable read");
  else if (form !== "whole") {
    await client.execute(`set lock_wait_timeout = ${Math.ceil(timeoutMs / 1_000) + 1}`);
  }
  const query = given.query && await bindQuery(client, given.query, given.period);
  const options = { ...given, query };
  const scanner = new MysqlScanner(patient, database);
  const plain = form === "whole" && !options.cursor?.length
    ? new MysqlScanner(client, database)
    : scanner;
  const session = new Session(scanner, plain, options, rules, status);
  await session.start();
  const { tables = [], skipped = [] } = query === undefined
    ? await findTables(form === "whole" ? client : patient, options, context)
    : {};
  if (form === "whole") { for (const table of tables) await session.lock(table); }
  await client.execute("savepoint conveyor");
  const opened = new Map<SnapshotTable, Table | undefined>();
  for (const table of query === undefined ? tables : [undefined]) {
    opened.set(await session.open(table), table);
  }
  return {
    tables: [...opened.keys()],
    skipped,
    select: patient.rows,
    readFacts: async (columns) =>
      query === undefined
        ? await readFacts(
          client,
          columns.map(([it, column]) => [{ ...opened.get(it) as Table, ...it.name }, column]),
        )
        : [factsOfQuery(client.server, query)],
    reset: () => session.reset(),
    isClosed: () => !link.isOpen,
    begin: () => session.start(),
    end: async () => void await client.execute("commit"),
    waitForTransactions: (limitMs) =>
      waitForTransactions(new Client(link, { signal }), context, limitMs),
  };
}

class Session {
  /** The mode of the connection, while it has that of the server. */
  #ownMode: string | undefined;

  /** `plain` reads tables, and `scanner` views and queries. */
  constructor(
    private readonly scanner: MysqlScanner,
    private readonly plain: MysqlScanner,
    private readonly options: Options,
    private readonly rules: TableRules,
    private readonly status: StepStatus,
  ) {}

  /** `table` is undefined for the query. */
  async open(table: Table | undefined): Promise<SnapshotTable> {
    const { scanner: { client }, options, rules: { form, repeats } } = this;
    if (table === undefined && form === "whole") return await this.#startQuery();
    const subject = table === undefined
      ? "the query"
      : table.facts.isView
      ? `view ${table.name}`
      : undefined;
    const from = table
      ? quoteTable(table.sqlName)
      : `(${parseQuery(options.query ?? "", client.server).text}) t`;
    const isInZone = subject !== undefined && await this.#enter();
    const list = table && options.excludeColumns ? table.columns.map(columnOf) : "*";
    const describe = async (): Promise<NamedColumn[]> =>
      (await client.link.describe(`select ${list} from ${from}`, client.wait).catch(
        explainRepeatedName,
      )).map(toColumn);
    const described = table === undefined || (subject && repeats) ? await describe() : [];
    if (subject !== undefined) await this.reset();
    const isPolled = form === "polled";
    const key = (isPolled ? table?.facts.primaryKey : table?.key) ?? [];
    const found: readonly NamedColumn[] =
      table?.columns.map((it) => isPolled ? { ...it, id: undefined } : it) ?? described;
    const typed = withZeroDates(found, key, options).map((it) => ({ ...it, isInZone }));
    const columns = typed.map(toSnapshotColumn);
    const rowSql = `concat_ws(',', ${
      columns.map(({ textSql }) => `ifnull(crc32(${textSql}), -1)`)
    })`;
    const lock = async (): Promise<void> => {
      if (subject === undefined) return await this.lock(table as Table);
      if (repeats && JSON.stringify(await describe()) !== JSON.stringify(described)) {
        throw new CatalogChanged();
      }
    };
    // A polled position has the name as it is written, also if the server ignores its case.
    const [name, schema = client.server.database ?? ""] = partsOf(options.table ?? "");
    return {
      name: table && isPolled ? { schema, name } : table,
      columns,
      key,
      from,
      rows: table && subject === undefined ? this.#rowsOf(table) : undefined,
      rowSql,
      checksumSql: `sum(crc32(${rowSql}))`,
      ...form !== "whole" && { lock },
      ...subject && { enter: async () => void await this.#enter() },
      unstatedSetting: subject && findUnstatedSetting(client, options),
      orderBy(given) {
        const cursor = given.map((it) => typed[columns.indexOf(it)] as NamedColumn);
        if (isInZone) checkRepeatedHours(subject, cursor, client.server);
        return Promise.resolve(orderOf(cursor));
      },
      prepare: () =>
        Promise.resolve({
          format: formatOf(typed, key, undefined),
          read: (scan) => this.#read(subject, from, typed, scan),
        }),
    };
  }

  #rowsOf({ sqlName, facts }: Table): SnapshotRows {
    const { scanner: { client }, options } = this;
    const reader = new MysqlRows({ use: (_, task) => task(client) }, client.wait.signal, options);
    return { reader: reader.knowing(sqlName, facts), sqlName };
  }

  /** A polled query may lock its rows, which counts as a write. */
  async start(): Promise<void> {
    const { plain: { client }, rules: { repeats, form } } = this;
    await (repeats ? client.execute("start transaction") : takeSnapshot(client, form === "polled"));
  }

  lock(table: Table): Promise<void> {
    return this.plain.lock(table, this.options.excludeColumns ? "1" : "*");
  }

  async #startQuery(): Promise<SnapshotTable> {
    const { scanner: { client }, options, status } = this;
    const { columns, prepared } = await startQuery(client, options.query ?? "", options, status)
      .catch(refuseQuery);
    return {
      name: undefined,
      columns: columns.map(toSnapshotColumn),
      key: [],
      hasOwnOrder: true,
      from: "",
      rowSql: "",
      orderBy: () => Promise.resolve(orderOf(columns)),
      prepare: () => Promise.resolve(prepared),
    };
  }

  /** `subject` is undefined for a table. */
  async *#read(
    subject: string | undefined,
    from: string,
    columns: readonly NamedColumn[],
    scan: Scan,
  ): AsyncGenerator<OrderedRows> {
    const { scanner, scanner: { client }, status } = this;
    if (subject !== undefined && columns[0]?.isInZone) {
      const rows = this.rules.form === "whole" ? from : `(select * ${clausesOf({ from }, scan)}) t`;
      const result: Result = {
        subject,
        columns: columns.map((it) => [columnOf({ name: it.name }), it]),
        selectOf: (list) => `select ${list} from ${rows}`,
      };
      // The select list gives the same times if this returns the session to UTC.
      await avoidRepeatedHours(client, result);
    }
    const select = `select ${listOf(columns)} ${clausesOf({ from }, scan)}`;
    for await (const rows of (subject ? scanner : this.plain).stream(select)) yield { rows };
    if (subject !== undefined) await passOnWarnings(client, subject, status);
  }

  async reset(): Promise<void> {
    const { execute } = this.scanner.client;
    await execute("rollback to savepoint conveyor");
    if (this.#ownMode === undefined) return;
    await execute(`set sql_mode = ${quoteText(this.#ownMode)}, time_zone = '${UTC}'`);
    this.#ownMode = undefined;
  }

  /** Returns whether the session has left UTC. */
  async #enter(): Promise<boolean> {
    const { client } = this.scanner;
    this.#ownMode ??= String((await client.rows("select @@sql_mode"))[0]?.[0]);
    return await applyServerSettings(client, this.options);
  }
}

function toSnapshotColumn(column: NamedColumn): SnapshotColumn {
  const { name, isNotNull } = column;
  const sql = columnOf(column);
  const type = JSON.stringify(toField(name, column, true).type);
  const isNumber = column.family === "integer" || column.family === "decimal";
  return { name, type, isNullable: !isNotNull, isNumber, sql, textSql: textOf(sql, column) };
}

function orderOf(cursor: readonly NamedColumn[]): Order {
  const first = cursor[0] as NamedColumn;
  const clock = CLOCKS[first.family];
  const limits = clock === "instant"
    ? { possibly: NOW, probably: `${NOW} + interval 1 minute`, certainly: NOW }
    : {
      possibly: `least(${LOCAL_TIMES})`,
      probably: `greatest(${LOCAL_TIMES}) + interval 1 minute`,
      certainly: `${NOW} + interval 14 hour`,
    };
  return {
    clock,
    compare: (operator, values) =>
      compareKey(cursor.map((it) => [columnOf(it), it]), operator, values),
    isFuture: (certainty, value) =>
      clock === undefined
        ? "false"
        : `${value === undefined ? columnOf(first) : quoteText(value)} > ${limits[certainty]}`,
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
  const facts: Facts[] = [];
  for (const it of columns) {
    const [table, column] = it;
    const counter = rising.includes(it)
      ? { column, file: files[rising.indexOf(it)] ?? null }
      : undefined;
    const hasIndex = table.facts.indexes.some((index) => index.columns[0] === column);
    const count = `select table_rows from information_schema.tables where ${
      isTable(table.sqlName)
    }`;
    const lacksIndex = !hasIndex && Number((await client.rows(count))[0]?.[0]) > MANY_ROWS;
    facts.push({ ...factsOfTable(client.server, table, counter), lacksIndex });
  }
  return facts;
}
