/** A table, query or selection of tables, read with the scanner of a mirror's first read. */
import type { Run } from "../../databases/changes/ports.ts";
import {
  needsListing,
  parentsFirst,
  select,
  type Selection,
  type SkippedTable,
} from "../../databases/changes/selection.ts";
import type { SourceOptions } from "../../databases/polling/options.ts";
import { quoteTable } from "../../databases/sql/column_types.ts";
import { findCursor, refuseSkipped, type WholeTable } from "../../databases/whole/read_whole.ts";
import { numberRepeated } from "../../databases/whole/statement.ts";
import { warnOfPolicies } from "./read/policies.ts";
import { warnOfZone } from "../../steps/options/server_settings.ts";
import { PermanentError } from "../../steps/step.ts";
import type { Query } from "./connection/database.ts";
import { messageOf, sqlState, unavailable } from "./connection/errors.ts";
import { ENTER_SERVER_ZONE, LEAVE_SERVER_ZONE, readServerZone } from "./connection/server_zone.ts";
import { POSTGRES_LIMITS } from "./limits.ts";
import { parseQuery } from "./read/relation.ts";
import { Link, type Wait } from "./replication/link.ts";
import { loadFormat } from "./replication/published_tables.ts";
import { copyRows, PostgresScanner } from "./replication/snapshot.ts";
import {
  listTables,
  lookUp,
  quotedNameOf,
  type Table,
  whyRowsAreHidden,
} from "./replication/tables.ts";

type FoundTables = { readonly tables: readonly Table[]; readonly skipped: readonly SkippedTable[] };

/** The server can compute for long between two rows, which is no outage. */
export const COMPUTES: Wait = { limitMs: POSTGRES_LIMITS.readMs, slowMs: POSTGRES_LIMITS.readMs };

export async function openWhole(
  options: SourceOptions,
  run: Run,
  cleanUp: AsyncDisposableStack,
): Promise<WholeTable[]> {
  const link = cleanUp.use(await Link.openSnapshot(options, run.context, run.signal));
  const { query } = options;
  if (query === undefined) return await openTables(link, options, run).catch(explain);
  return [await openQuery(link, query, options, run).catch(explain)];
}

async function openTables(link: Link, options: SourceOptions, run: Run): Promise<WholeTable[]> {
  const { tables, skipped } = await findTables(link, options);
  refuseSkipped(skipped);
  const opened: WholeTable[] = [];
  for (const [i, it] of tables.entries()) {
    opened.push(await openTable(link, it, options, i < POSTGRES_LIMITS.lockedTables, run));
  }
  return opened;
}

/** Returns the tables that the options select, and those of them that cannot be read. */
export async function findTables(link: Link, options: SourceOptions): Promise<FoundTables> {
  const { table } = options;
  const found = table === undefined ? await findSelected(queryOf(link), options) : {
    tables: [{ ...await findNamed(queryOf(link), table), includesChildTables: true }],
    skipped: [],
  };
  const unreadable = found.tables.flatMap((it) => {
    const problem = whyUnreadable(it, table === undefined);
    return problem === undefined ? [] : { sqlName: it.sqlName, problem, isNamed: true };
  });
  const without = (skipped: readonly SkippedTable[]): Table[] =>
    found.tables.filter(({ sqlName }) => !skipped.some((it) => it.sqlName === sqlName));
  const skipped = [
    ...found.skipped,
    ...unreadable,
    ...await findHiddenColumns(link, without(unreadable)),
  ];
  if (table !== undefined) refuseSkipped(skipped);
  return { tables: without(skipped), skipped };
}

/** A key is not unique across inheriting tables. */
export function uniqueKeyOf(
  { key, deferredKey, includesChildTables, childTables }: Table,
): readonly string[] {
  if (includesChildTables && childTables.length > 0) return [];
  return key.length > 0 ? key : deferredKey;
}

/** Warns of policies, and returns whether the table is a view that needs the server's zone. */
export async function checkView(
  link: Link,
  table: Table,
  options: SourceOptions,
  run: Run,
): Promise<boolean> {
  const isView = table.kind === "v";
  const subject = `${isView ? "view" : "table"} ${table.sqlName}`;
  if (isView || table.isHidden) {
    await warnOfPolicies((it) => link.query(it), subject, table.sqlName, run.context.status);
  }
  return isView && await needsServerZone(link, subject, options, run);
}

export function queryOf(link: Link): Query {
  return (statement, parameters) => link.query(statement, {}, parameters);
}

/** `locksNow`: otherwise a migration before its turn ends the job. */
async function openTable(
  link: Link,
  table: Table,
  options: SourceOptions,
  locksNow: boolean,
  run: Run,
): Promise<WholeTable> {
  const { cursor } = options;
  const isView = table.kind === "v";
  const isInZone = await checkView(link, table, options, run);
  const key = table.key.length > 0 ? table.key : table.deferredKey;
  const ordered = { ...table, key: [...new Set([...findCursor(cursor, table.columns), ...key])] };
  const scanner = new PostgresScanner(link, isView || cursor.length > 0 ? COMPUTES : undefined);
  if (locksNow) await scanner.lock(table);
  return {
    name: table,
    format: await loadFormat(
      queryOf(link),
      table.columns,
      uniqueKeyOf(table),
      undefined,
      isInZone,
    ),
    async *scan() {
      if (!locksNow) await scanner.lock(table);
      if (isInZone) await link.query(ENTER_SERVER_ZONE);
      yield* scanner.scan(ordered, [], Infinity);
      if (isInZone) await link.query(LEAVE_SERVER_ZONE);
      if (!locksNow) await scanner.unlock();
    },
  };
}

async function openQuery(
  link: Link,
  query: string,
  options: SourceOptions,
  run: Run,
): Promise<WholeTable> {
  const { text, isOrdered } = parseQuery(query);
  const from = `(${text}) r`;
  const isInZone = await needsServerZone(link, "the query", options, run);
  if (isInZone) await link.query(ENTER_SERVER_ZONE);
  await warnOfPolicies((it) => link.query(it), "the query", from, run.context.status);
  const found = await link.describe(`select * from ${from}`);
  const names = numberRepeated(found.map(({ name }) => name));
  const columns = found.map((it, i) => ({ ...it, name: names[i] ?? it.name }));
  const order = findCursor(options.cursor, columns).map((name) => names.indexOf(name) + 1);
  const select = isOrdered || order.length === 0
    ? text
    : `select * from ${from} order by ${order.join()}`;
  return {
    name: undefined,
    format: await loadFormat(queryOf(link), columns, [], undefined, isInZone),
    scan: () => copyRows(link, select, COMPUTES),
  };
}

/** Whether a query or view must be read in another zone than UTC. The rows of a table are the same in all. */
export async function needsServerZone(
  link: Link,
  subject: string,
  { serverSettings }: SourceOptions,
  run: Run,
): Promise<boolean> {
  const zone = await readServerZone(queryOf(link));
  if (zone !== "" && serverSettings === undefined) warnOfZone(run.context.status, subject, zone);
  return zone !== "" && serverSettings === true;
}

/** The role may read some columns of each table, as `isReadable` says. It needs all. */
async function findHiddenColumns(link: Link, tables: readonly Table[]): Promise<SkippedTable[]> {
  const hidden = await link.query<{ readonly oid: number; readonly names: string }>(
    `select attrelid as oid, string_agg(quote_ident(attname), ', ' order by attnum) as names from pg_attribute
    where attrelid = any('{${tables.map(({ oid }) => oid)}}') and attnum > 0 and not attisdropped
      and not has_column_privilege(attrelid, attnum, 'select') group by 1`,
  );
  return tables.flatMap(({ oid, sqlName, role }) => {
    const names = hidden.find((it) => it.oid === oid)?.names;
    const problem =
      `the role may not read ${names} of table ${sqlName}; run \`grant select on ${sqlName} to ${role}\`, ` +
      "or select the other columns with a query";
    return names === undefined ? [] : { sqlName, problem, isNamed: true };
  });
}

/** No retry corrects an invalid value, or fills a materialized view. */
export function explain(error: unknown): never {
  if (/data-modifying/.test(messageOf(error))) {
    throw new PermanentError("the query must only read; remove its insert, update or delete");
  }
  const isInvalid = /^(22|25|54|55000)/.test(sqlState(error) ?? "");
  throw isInvalid ? new PermanentError(unavailable(error).message) : error;
}

function whyUnreadable(table: Table, isListed: boolean): string | undefined {
  if (!/[rpvmfu]/.test(table.kind)) return `${table.sqlName} is not a table or view`;
  if (!isListed) return whyRowsAreHidden({ ...table, isHidden: false });
  const problem = whyRowsAreHidden(table);
  return problem && `${problem}, or add it to exclude`;
}

async function findNamed(query: Query, name: string): Promise<Table> {
  const [table] = await lookUp(query, [quoteTable(name)], "all");
  if (table === undefined) throw new PermanentError(`there is no table ${name}`);
  return table;
}

async function findSelected(query: Query, selection: Selection): Promise<FoundTables> {
  const all = needsListing(selection) ? await listTables(query) : [];
  const { names, matched, unmatched, isExcluded } = select(selection, all);
  const quoted = [...names.map(quoteTable), ...matched.map(quotedNameOf)];
  const found = await lookUp(query, quoted, "all");
  const missing = names.filter((_, i) => found[i] === undefined).map((sqlName) => {
    const problem = `there is no table ${sqlName}; correct it, or remove it from tables`;
    return { sqlName, problem, isNamed: true };
  });
  const skipped = [...unmatched, ...missing];
  const selected = parentsFirst(found).filter((it) => !isExcluded(it));
  if (selected.length + skipped.length === 0) {
    throw new PermanentError("exclude leaves no table; correct it");
  }
  const oids = new Set(selected.map(({ oid }) => oid));
  const isListed = (it: Table): boolean => oids.has(it.oid) || isExcluded(it);
  const tables: Table[] = [];
  // A partition is read with its table.
  for (const table of selected) {
    if (table.partitionAncestors.some((oid) => oids.has(oid))) continue;
    const descendants = await findDescendants(query, table);
    const includesChildTables = !descendants.some(isListed);
    const leftOut = includesChildTables ? undefined : descendants.find((it) => !isListed(it));
    if (leftOut !== undefined) {
      throw new PermanentError(
        `${leftOut.sqlName} inherits from ${table.sqlName}, which is read without its children ` +
          "since one of them is in tables or exclude; add it to one of them too",
      );
    }
    tables.push({ ...table, includesChildTables });
  }
  return { tables, skipped };
}

/** Of all generations. */
async function findDescendants(query: Query, table: Table): Promise<Table[]> {
  if (table.childTables.length === 0) return [];
  const found = await lookUp(query, table.childTables.map(({ name }) => name));
  const descendants = found.filter((it) => it !== undefined);
  for (const child of [...descendants]) descendants.push(...await findDescendants(query, child));
  return descendants;
}
