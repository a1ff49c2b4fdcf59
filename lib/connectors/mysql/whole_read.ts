/** A table, query or selection of tables, read with the scanner of a mirror's first read. */
import { Buffer } from "node:buffer";
import type { Run, ScannedRows, Tuple } from "../../databases/changes/ports.ts";
import { listNames, parentsFirst } from "../../databases/changes/selection.ts";
import type { SourceOptions } from "../../databases/polling/options.ts";
import { findCursor, refuseSkipped, type WholeTable } from "../../databases/whole/read_whole.ts";
import { numberRepeated } from "../../databases/whole/statement.ts";
import { PermanentError, type StepStatus } from "../../steps/step.ts";
import { type Catalog, readCatalog, type Table } from "./binlog/catalog.ts";
import { MysqlScanner } from "./binlog/logged_database.ts";
import { formatOf } from "./binlog/logged_tables.ts";
import { takeSnapshot } from "./binlog/server.ts";
import { Client, type Database } from "./connection/database.ts";
import { errorNumber, LOCK_TIMEOUT, unavailable } from "./connection/errors.ts";
import { MYSQL_LIMITS } from "./limits.ts";
import type { Link, Value } from "./connection/link.ts";
import { parseQuery, quoteName, quoteTable, quoteText } from "./connection/quote.ts";
import { applyServerSettings, passOnWarnings, UTC } from "./connection/session_settings.ts";
import { avoidRepeatedHours, type Result } from "./read/repeated_hours.ts";
import { toUtcQuery } from "./read/utc_query.ts";
import { type NamedColumn, toColumn } from "./columns/result_columns.ts";
import { withZeroDates, type ZeroDates } from "./columns/zero_dates.ts";

const { readMs } = MYSQL_LIMITS;
const NAME = /`(?:[^`]|``)*`|"(?:[^"]|"")*"/g;
const REFERENCE = new RegExp(` REFERENCES ((?:${NAME.source})(?:\\.(?:${NAME.source}))?)`, "g");

export async function openWhole(
  options: SourceOptions & ZeroDates,
  database: Database,
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<WholeTable[]> {
  const { query, cursor } = options;
  const { signal, context: { status } } = run;
  const link = cleanUp.use(await database.connect(signal));
  const client = new Client(link, { signal, limitMs: readMs });
  // The server can compute for long between two rows, which is no outage.
  const patient = new Client(link, { ...client.wait, slowMs: readMs });
  await takeSnapshot(client);
  if (query !== undefined) {
    return [await openQuery(patient, query, options, status).catch(refuseQuery)];
  }
  const { tables, skipped } = await findTables(client, options, status);
  refuseSkipped(skipped);
  const scanner = new MysqlScanner(client, database);
  for (const it of tables) await scanner.lock(it);
  return tables.map((found) => {
    const it = { ...found, columns: withZeroDates(found.columns, found.key, options) };
    const key = [...new Set([...findCursor(cursor, it.columns, foldCase), ...it.key])];
    const reader = it.facts.isView || cursor.length > 0
      ? new MysqlScanner(patient, database)
      : scanner;
    return {
      name: it,
      format: formatOf(it.columns, it.key, undefined),
      scan: () =>
        it.facts.isView
          ? scanView(reader, { ...it, key }, options, status)
          : reader.scan({ ...it, key }, [], Infinity),
    };
  });
}

/** Returns the tables that the options select, in the order in which they are read, and those that cannot be read. */
export async function findTables(
  client: Client,
  options: SourceOptions,
  status: StepStatus,
): Promise<Pick<Catalog, "tables" | "skipped">> {
  const { table } = options;
  const selection = table === undefined ? options : { tables: [table] };
  const catalog = await readCatalog(client, selection, [], undefined, "rows");
  // `table` takes no pattern.
  const isMissing = table?.includes("*")
    ? !catalog.tables.some(({ name }) => name.includes("*"))
    : catalog.skipped[0]?.isMissing;
  if (table !== undefined && isMissing) {
    throw new PermanentError(`there is no table ${table}`);
  }
  if (table !== undefined || catalog.tables.length === 0) refuseSkipped(catalog.skipped);
  if (catalog.tables.length === 0) throw new PermanentError("exclude leaves no table; correct it");
  for (const grant of catalog.missingGrants) {
    status.report({
      kind: "warning",
      code: "input_left_out",
      key: grant,
      text: `tables without a privilege are hidden, and not read; run \`${grant}\``,
    });
  }
  const unversioned = catalog.tables.filter((it) => it.lacksSnapshots);
  if (unversioned.length > 0 && catalog.tables.length > 1) {
    const names = listNames(unversioned);
    status.report({
      kind: "warning",
      code: "database_setup",
      key: "engine",
      text: `no transactions in ${names}: rows can be newer than the snapshot`,
    });
  }
  return { tables: inOrder(catalog.tables, client.link), skipped: catalog.skipped };
}

/** The tables after it are read in UTC again. */
async function* scanView(
  scanner: MysqlScanner,
  view: Table,
  { serverSettings }: SourceOptions,
  status: StepStatus,
): AsyncGenerator<ScannedRows> {
  const { client } = scanner;
  const subject = `view ${view.name}`;
  const [[ownMode] = []] = await client.rows("select @@sql_mode");
  const result: Result = {
    subject,
    columns: view.columns.map((it) => [quoteName(it.name), it]),
    selectOf: (list) => `select ${list} from ${quoteTable(view.sqlName)}`,
  };
  const isInZone = await applyServerSettings(client, { serverSettings }, subject, status) &&
    await avoidRepeatedHours(client, result, status);
  yield* scanner.scan(
    { ...view, columns: view.columns.map((it) => ({ ...it, isInZone })) },
    [],
    Infinity,
  );
  await passOnWarnings(client, subject, status);
  await client.execute(`set sql_mode = ${quoteText(String(ownMode))}, time_zone = '${UTC}'`);
}

/** The catalog of foreign keys needs more than `select` in MariaDB, so this reads the definitions. */
function inOrder(tables: readonly Table[], { server }: Link): Table[] {
  const idOf = (schema: string, name: string): string =>
    server.ignoresCase ? foldCase(`${schema}\0${name}`) : `${schema}\0${name}`;
  const oids = new Map(tables.map(({ schema, name, oid }) => [idOf(schema, name), oid]));
  return parentsFirst(tables.map((table) => {
    const parents = Array.from(table.facts.version.matchAll(REFERENCE), ([, target = ""]) => {
      const [name = "", schema = table.schema] = target.match(NAME)?.map(unquote).reverse() ?? [];
      return oids.get(idOf(schema, name)) ?? table.oid;
    });
    return { ...table, parents };
  }));
}

function unquote(name: string): string {
  const quote = name.charAt(0);
  return name.slice(1, -1).replaceAll(quote + quote, quote);
}

function foldCase(name: string): string {
  return name.toLowerCase();
}

/** It runs as it is written: a derived table would lose its order, and cannot repeat a name. */
async function openQuery(
  client: Client,
  query: string,
  options: SourceOptions & ZeroDates,
  status: StepStatus,
): Promise<WholeTable> {
  const { link, wait } = client;
  const { cursor } = options;
  const { text, isOrdered } = parseQuery(query, link.server);
  const select = isOrdered || cursor.length === 0
    ? text
    : `select * from (${text}) t order by ${cursor.map(quoteName)}`;
  const isInZone = await applyServerSettings(client, options, "the query", status);
  const inUtc = isInZone
    ? await toUtcQuery(client, { text: select, isOrdered: isOrdered || cursor.length > 0 }, status)
    : undefined;
  let found: readonly NamedColumn[] = [];
  const batches = link.streamValues(inUtc?.select ?? select, wait, (fields) => {
    found = fields.map(toColumn).map((it, i) => {
      const own = inUtc?.columns[i] ?? it;
      return own.family === "timestamp" ? own : { ...it, name: own.name };
    });
  });
  // Only the result has the exact types.
  const first = await batches.next();
  const names = numberRepeated(found.map(({ name }) => name));
  const columns = found.map((it, i) => ({ ...it, name: names[i] ?? it.name, isNotNull: false }));
  const toTuple = (row: readonly Value[]): Tuple => columns.map((it, i) => textOf(row[i], it));
  return {
    name: undefined,
    format: formatOf(withZeroDates(columns, [], options), [], undefined),
    async *scan() {
      if (!first.done) yield first.value.map(toTuple);
      for await (const rows of batches) yield rows.map(toTuple);
      await passOnWarnings(client, "the query", status);
    },
  };
}

/** The query may have run, so only a lost connection or a lock is tried again. */
function refuseQuery(error: unknown): never {
  const isOfQuery = ![0, LOCK_TIMEOUT].includes(errorNumber(error));
  throw isOfQuery ? new PermanentError(unavailable(error).message) : error;
}

/** As the `select` of a table gives it. */
function textOf(value: Value | undefined, { family }: NamedColumn): string | null {
  if (value === null || value === undefined) return null;
  if (!Buffer.isBuffer(value)) return String(value);
  if (family === "bit") return String(BigInt(`0x0${value.toString("hex")}`));
  return value.toString(family === "bytes" ? "hex" : "utf8");
}
