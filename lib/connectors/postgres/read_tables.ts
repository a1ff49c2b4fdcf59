/** The SQL of PostgreSQL for the reader of tables. */
import { CatalogChanged, type Tuple } from "../../databases/changes/ports.ts";
import {
  clausesOf,
  type Order,
  type PreparedTable,
  type Scan,
  type Snapshot,
  type SnapshotColumn,
  type SnapshotRows,
  type SnapshotTable,
  type TableRules,
} from "../../databases/tables/snapshot.ts";
import type { SourceOptions } from "../../databases/tables/options.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import { numberRepeated } from "../../databases/tables/statement.ts";
import { chooseZone, ENTER_SERVER_ZONE, SERVER_ZONE } from "./connection/server_zone.ts";
import type { TypedColumn } from "./read/fields.ts";
import { PostgresRows } from "./read/row_reader.ts";
import { warnOfPolicies } from "./read/policies.ts";
import {
  columnOf,
  compareCursor,
  parseQuery,
  readFactsOfQuery,
  readFactsOfTables,
  readPrimaryKey,
} from "./read/relation.ts";
import { Link, type SnapshotSettings, type Wait } from "./replication/link.ts";
import { loadFormat } from "./replication/published_tables.ts";
import {
  copyRows,
  encodingError,
  fromOf,
  isEncodingError,
  lockTable,
} from "./replication/snapshot.ts";
import { quotedNameOf, type Table } from "./replication/tables.ts";
import { findTables, queryOf } from "./find_tables.ts";
import type { Reading, TableDatabase } from "../../databases/tables/snapshot.ts";
import { messageOf, sqlState, unavailable } from "./connection/errors.ts";
import { type Query, quoteText } from "./connection/database.ts";
import { waitForTransactions } from "./connection/open_transactions.ts";
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import { POSTGRES_LIMITS } from "./limits.ts";
import { loadPolledFormat, type RowColumns } from "./polled_format.ts";

type Source = {
  /** Undefined for a query. */
  readonly table: Table | undefined;
  readonly from: string;
  readonly columns: readonly TypedColumn[];
  readonly isInZone: boolean;
  readonly unstatedSetting?: SnapshotTable["unstatedSetting"];
  readonly key: readonly string[];
  readonly included?: readonly string[];
  readonly lock?: () => Promise<void>;
};

type Reader = {
  readonly link: Link;
  readonly options: SourceOptions;
  readonly rules: TableRules;
  readonly run: Reading;
  readonly wait: Wait;
};

/** By the id of the type. */
const CLOCKS = new Map<number | undefined, Order["clock"]>([[1184, "instant"], [1114, "local"], [
  1082,
  "date",
]]);
/** The place of a row can be its cursor, but is no field. */
const CTID: TypedColumn = { name: "ctid", type: 27, modifier: -1, isNullable: false };
const FIRST_USER_TYPE = 16_384;
const LOCAL_TIMES = "now() at time zone 'UTC', now() at time zone coalesce(nullif(" + SERVER_ZONE +
  ", ''), current_setting('TimeZone'))";

/** The snapshot of a standby does not list the open transactions. */
const VERSION = "select txid_current_snapshot()::text where not pg_is_in_recovery()";
const { readMs, lockedTables, lockWaitMs } = POSTGRES_LIMITS;

/** A conflict with recovery cancels a statement, or ends its session. */
const CANCELED_BY_STANDBY = /^(40001|40P01|$)/;
const STANDBY_REMEDY =
  "the server is a standby, which cancels a read that holds up its recovery; " +
  "set hot_standby_feedback = on there, or raise max_standby_streaming_delay";

export function openDatabase(options: SourceOptions, run: Reading): TableDatabase {
  let isStandby = false;
  return {
    async open(rules, cleanUp) {
      const snapshot = await openSnapshot(options, rules, run, cleanUp).catch(explain);
      isStandby = !rules.repeats && await snapshot.readVersion?.() === undefined;
      return snapshot;
    },
    toError(error) {
      const failure = unavailable(error);
      const isConflict = isStandby && !(failure instanceof PermanentError) &&
        CANCELED_BY_STANDBY.test(sqlState(error) ?? "");
      return isConflict
        ? new StepUnavailableError({
          ...failure.data,
          text: `${failure.message}; ${STANDBY_REMEDY}`,
        })
        : failure;
    },
  };
}

async function openSnapshot(
  options: SourceOptions,
  rules: TableRules,
  run: Reading,
  cleanUp: AsyncDisposableStack,
): Promise<Snapshot> {
  const { context, signal } = run;
  const link = cleanUp.use(await Link.openSnapshot(options, context, signal, settingsOf(rules)));
  // The server can compute for long between two rows, which must not end a job.
  const wait = rules.repeats ? { limitMs: rules.timeoutMs } : { limitMs: readMs, slowMs: readMs };
  const reader = { link, options, rules, run, wait };
  const { query } = options;
  const { tables = [], skipped = [] } = query === undefined
    ? await findTables(link, options, context)
    : {};
  const sources = query === undefined ? [] : [await openQuery(reader, query)];
  for (const [i, table] of tables.entries()) {
    sources.push(await openTable(reader, table, rules.form === "whole" && i < lockedTables));
  }
  const hasPolicies = sources.some(({ table }) => table === undefined || mayHavePolicy(table));
  const start = rules.repeats ? "" : `set local row_security = ${hasPolicies}; savepoint tables`;
  await link.query(start);
  const zone = sources.some(({ isInZone }) => isInZone) ? [ENTER_SERVER_ZONE] : [];
  let isInSnapshot = true;
  const select = async (statement: string): Promise<Tuple[]> => {
    const rows = isInSnapshot
      ? await link.query<object>(statement, wait)
      : await link.queryAlone<object>([...zone, statement], wait);
    return rows.map(Object.values);
  };
  return {
    tables: sources.map((source) => toSnapshotTable(reader, source)),
    skipped,
    select,
    readFacts: async (columns) =>
      query === undefined
        ? await readFactsOfTables(
          queryOf(link),
          columns.map(([it, column]) => [quotedNameOf(it.name!), column]),
        )
        : [await readFactsOfQuery(queryOf(link), query)],
    reset: async () => void await link.query("rollback to tables"),
    isClosed: () => link.isClosed,
    async end() {
      isInSnapshot = false;
      await link.query("commit");
    },
    async begin() {
      isInSnapshot = true;
      await link.query(`${link.beginSql}; ${start}`);
    },
    readVersion: async () => (await select(VERSION))[0]?.join(),
    waitForTransactions: (limitMs) => waitForTransactions(queryOf(link), context, signal, limitMs),
  };
}

/** The server ends what a node has abandoned. A polled query may lock its rows, which counts as a write. */
function settingsOf({ form, repeats, timeoutMs }: TableRules): SnapshotSettings {
  const own = repeats
    ? {
      lock_timeout: lockWaitMs,
      statement_timeout: 2 * timeoutMs,
      idle_in_transaction_session_timeout: timeoutMs,
      row_security: "on",
    }
    : { lock_timeout: form === "whole" ? 0 : Math.min(timeoutMs + 1, 2 ** 31 - 1) };
  return { mayWrite: form === "polled", endsWithClient: !repeats, own };
}

function mayHavePolicy({ kind, isHidden }: Table): boolean {
  return kind === "v" || isHidden;
}

/** `locksNow`: otherwise a migration before its turn fails the table. */
async function openTable(
  { link, options, rules, wait, run: { context: { status } } }: Reader,
  table: Table,
  locksNow: boolean,
): Promise<Source> {
  const query = queryOf(link);
  const isView = table.kind === "v";
  const subject = `${isView ? "view" : "table"} ${table.sqlName}`;
  if (mayHavePolicy(table) && !rules.repeats) {
    await warnOfPolicies(query, subject, table.sqlName, status);
  }
  const lock = (): Promise<void> => lockTable(link, table, wait.limitMs);
  if (locksNow) await lock();
  // A key is not unique across inheriting tables.
  const key = table.includesChildTables && table.childTables.length > 0 ? [] : keyOf(table);
  return {
    table,
    from: `${fromOf(table)} r`,
    columns: table.columns,
    ...settingOf(isView ? await chooseZone(query, options) : undefined, options),
    ...rules.form === "polled" ? await readPrimaryKey(query, table.oid) : { key },
    ...!locksNow && { lock },
  };
}

function settingOf(
  zone: string | undefined,
  { serverSettings }: Reader["options"],
): Pick<Source, "isInZone" | "unstatedSetting"> {
  if (zone === undefined) return { isInZone: false };
  return { isInZone: true, unstatedSetting: serverSettings ? undefined : `the time zone ${zone}` };
}

function keyOf({ key, deferredKey }: Table): readonly string[] {
  return key.length > 0 ? key : deferredKey;
}

async function openQuery(
  { link, options, rules, run: { context: { status } } }: Reader,
  query: string,
): Promise<Source> {
  const from = `(${parseQuery(query).text}) r`;
  if (!rules.repeats) await warnOfPolicies(queryOf(link), "the query", from, status);
  const describe = (): Promise<TypedColumn[]> => link.describe(`select * from ${from}`);
  const found = await describe();
  const names = numberRepeated(found.map(({ name }) => name));
  return {
    table: undefined,
    from: names.length > 0 ? `${from} (${names.map(quoteName)})` : from,
    columns: found.map((it, i) => ({ ...it, name: names[i] ?? it.name })),
    ...settingOf(await chooseZone(queryOf(link), options), options),
    key: [],
    async lock() {
      if (JSON.stringify(await describe()) !== JSON.stringify(found)) throw new CatalogChanged();
    },
  };
}

/** The oids of `bigint`, `smallint`, `integer` and `numeric`. */
const NUMBER_TYPES: readonly number[] = [20, 21, 23, 1700];

function toSnapshotTable(reader: Reader, source: Source): SnapshotTable {
  const { link } = reader;
  const { table, isInZone, ...common } = source;
  const all = [...source.columns, ...hasCtid(reader.options) ? [CTID] : []];
  const columns = all.map(
    ({ name, type, modifier, id = 0, isNullable = true }): SnapshotColumn => {
      const sql = columnOf(name);
      const isNumber = NUMBER_TYPES.includes(type);
      return {
        name,
        type: `${type} ${modifier} ${id}`,
        isNullable,
        isNumber,
        sql,
        textSql: `${sql}::text`,
      };
    },
  );
  const hash = `hashtextextended(row(${columns.map(({ sql }) => sql)})::text, 0)`;
  return {
    ...common,
    name: table,
    columns,
    rows: rowsOf(reader, source),
    rowSql: `${hash}::text`,
    checksumSql: `sum(${hash})::text`,
    ...isInZone && { enter: async () => void await link.query(ENTER_SERVER_ZONE) },
    orderBy: (cursor) =>
      readOrder(link, { ...source, columns: all }, cursor.map(({ name }) => name)),
    prepare: () => prepare(reader, source),
  };
}

/** A view can give other rows each time, and the reader leaves out inheriting tables. */
function rowsOf({ link, wait, run }: Reader, { table }: Source): SnapshotRows | undefined {
  if (table === undefined || !/[rpm]/.test(table.kind)) return undefined;
  if (table.includesChildTables && table.childTables.length > 0) return undefined;
  const query: Query = (statement, parameters) => link.query(statement, wait, parameters);
  const transaction = async <T>(_: AbortSignal, body: (query: Query) => Promise<T>): Promise<T> => {
    await link.query("savepoint comparison");
    return await body(query).finally(() =>
      link.query("rollback to comparison; release comparison")
    );
  };
  const { sqlName } = table;
  const reader = new PostgresRows({ transaction }, run.signal, () => ({ sqlName, filter: null }));
  return { reader, sqlName };
}

function hasCtid({ table, cursor }: SourceOptions): boolean {
  return table !== undefined && cursor?.includes(CTID.name) === true;
}

async function prepare(
  { link, options, rules: { form }, wait }: Reader,
  source: Source,
): Promise<PreparedTable> {
  const { table, columns, key, isInZone } = source;
  const { query, cursor = [] } = options;
  const { format, asJson }: RowColumns = form === "polled"
    ? await loadPolledFormat(queryOf(link), columns, key, [...cursor, ...key])
    : {
      format: await loadFormat(queryOf(link), columns, key, undefined, isInZone),
      asJson: new Set(),
    };
  const list = columns.map(({ name }) =>
    asJson.has(name) ? `to_json(${columnOf(name)})` : columnOf(name)
  );
  if (hasCtid(options)) list.push(columnOf(CTID.name));
  const hasLines = asJson.size === 0 && list.length === columns.length;
  const selectOf = (scan: Scan): string => {
    if (form !== "whole") return `select ${list} ${clausesOf(source, scan)}`;
    const order = [
      ...scan.order,
      ...table ? keyOf(table).map((it) => ({ sql: columnOf(it) })) : [],
    ];
    const own = query === undefined ? undefined : parseQuery(query);
    if (own && (own.isOrdered || order.length === 0)) return own.text;
    return `select ${list} ${clausesOf(source, { ...scan, order })}`;
  };
  // A plain scan computes nothing, so a pause is an outage.
  const isPlain = form === "whole" && table !== undefined && table.kind !== "v" &&
    cursor.length === 0;
  return {
    format,
    async *read(scan) {
      try {
        for await (
          const rows of copyRows(link, selectOf(scan), isPlain ? { limitMs: readMs } : wait)
        ) {
          // A sink would take lines for the text of their types.
          yield {
            rows: hasLines ? rows : Object.assign(rows, { toLines: () => undefined }),
          };
        }
      } catch (error) {
        throw table && isEncodingError(error) ? encodingError(table, error) : error;
      }
    },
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
      probably: "statement_timestamp() + interval '1 minute'",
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
    isFuture: (certainty, value) =>
      clock === undefined
        ? "false"
        : `${value === undefined ? sql : quoteText(value)} > ${limits[certainty]}`,
  };
}

/** No retry corrects an invalid value, or fills a materialized view. */
function explain(error: unknown): never {
  if (/data-modifying/.test(messageOf(error))) {
    throw new PermanentError("the query must only read; remove its insert, update or delete");
  }
  const isInvalid = /^(22|25|54|55000)/.test(sqlState(error) ?? "");
  throw isInvalid ? new PermanentError(unavailable(error).message) : error;
}
