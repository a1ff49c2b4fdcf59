/** The tables of a source, and what the catalog says about them. */
import type { TableCatalog } from "../../../databases/changes/mirrored_tables.ts";
import type { LoggedTable } from "../../../databases/changes/ports.ts";
import {
  needsListing,
  select,
  type Selected,
  type Selection,
  type SkippedTable,
  type TableName,
} from "../../../databases/changes/selection.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber } from "../connection/errors.ts";
import type { Server } from "../connection/link.ts";
import { partsOf, quoteName, quoteTable } from "../connection/quote.ts";
import { type MysqlColumn, type MysqlTable, readTable, seesAllTables } from "../columns/table.ts";
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import { type Aliases, columnHash, idOf, longTableHash, tableHash } from "./stable_ids.ts";

export type Table = Omit<LoggedTable, "columns"> & {
  /** A log has no virtual ones. */
  readonly columns:
    readonly (MysqlColumn & { readonly id: number; readonly isNullable: boolean })[];
  readonly facts: MysqlTable;
};

export type Catalog = TableCatalog<Table> & {
  /** Of MariaDB, among the selected names. No source reads them. */
  readonly sequences: readonly { readonly sqlName: string }[];
  /** Lets the user see all tables of the databases in which they are selected; empty if it does. */
  readonly missingGrants: readonly string[];
};

/** What saves statements. `names`: the tables that can have changed, in lower case; all by default. */
export type Earlier = {
  readonly tables: readonly Table[];
  readonly names?: ReadonlySet<string> | undefined;
};

/** `rows`: also views and virtual columns, which no log has. */
type Needs = "changes" | "rows";

type Candidate = TableName & { readonly isNamed: boolean };

export async function readCatalog(
  client: Client,
  selection: Selection,
  aliases: Aliases,
  earlier: Earlier = { tables: [] },
  needs: Needs = "changes",
  mayBePartial: (sqlName: string) => boolean = () => false,
): Promise<Catalog> {
  const { server } = client;
  const all = needsListing(selection) ? await listTables(client, selection) : [];
  const selected = selectAmong(selection, all, server);
  const sequences = all.filter((it) => it.isSequence && selected.matched.includes(it));
  const known = new Map(earlier.tables.map(({ sqlName, facts }) => [sqlName, facts]));
  const found: (TableName & { readonly facts: MysqlTable })[] = [];
  const skipped: SkippedTable[] = [];
  for (const [sqlName, { isNamed, ...name }] of candidatesOf(selected, sequences, server)) {
    const before = known.get(sqlName);
    const isUnchanged = before !== undefined &&
      earlier.names?.has(name.name.toLowerCase()) === false;
    const facts = isUnchanged
      ? before
      : await readTable(client, sqlName, before, mayBePartial(sqlName)).catch(
        (error: unknown) => {
          if (!DENIED.includes(errorNumber(error))) throw error;
          return undefined;
        },
      );
    // It was dropped just now.
    if (facts?.columns.length === 0 && !isNamed) continue;
    const problem = facts ? whyUnreadable(sqlName, facts, needs) : whyDenied(server, sqlName);
    const isMissing = facts?.columns.length === 0;
    if (problem !== undefined) skipped.push({ sqlName, problem, isNamed, isMissing });
    else found.push({ ...name, facts: facts as MysqlTable });
  }
  const byHash = Map.groupBy(found, tableHash);
  return {
    tables: found.map((it) => toTable(it, aliases, byHash.get(tableHash(it))?.length === 1, needs)),
    skipped: [...skipped, ...selected.unmatched],
    sequences: sequences.map((it) => ({ sqlName: sqlNameOf(it) })),
    unusedExcludes: selected.findUnusedExcludes(),
    missingGrants: await findMissingGrants(client, selection, selected),
  };
}

async function findMissingGrants(
  client: Client,
  { tables }: Selection,
  { matched }: Selected,
): Promise<string[]> {
  const { database, account } = client.server;
  const schemas = new Set(matched.map(({ schema }) => schema));
  if (tables === undefined && database !== null) schemas.add(database);
  const grants: string[] = [];
  for (const schema of schemas) {
    if (await seesAllTables(client, schema)) continue;
    grants.push(`grant select on ${quoteName(schema)}.* to ${account}`);
  }
  return grants;
}

export function selectAmong(
  selection: Selection,
  all: readonly TableName[],
  { database, ignoresCase }: Server,
): Selected {
  const fold = (name: string): string => ignoresCase ? name.toLowerCase() : name;
  const isNear = ({ schema }: TableName): boolean => fold(schema) === fold(database ?? "");
  return select(selection, all, { isNear, ignoresCase });
}

/** By their names in SQL. */
function candidatesOf(
  { names, matched, isExcluded }: Selected,
  sequences: readonly TableName[],
  server: Server,
): Map<string, Candidate> {
  const named = names.map(partsOf).map(([name, schema = defaultSchemaOf(server)]) => {
    return { schema, name, isNamed: true };
  });
  const others = matched.filter((it) => !sequences.includes(it))
    .map(({ schema, name }) => ({ schema, name, isNamed: false }));
  const candidates = new Map<string, Candidate>();
  for (const given of [...named, ...others].filter((it) => !isExcluded(it))) {
    const candidate = { ...given, ...foldName(given, server) };
    if (!candidates.has(sqlNameOf(candidate))) candidates.set(sqlNameOf(candidate), candidate);
  }
  return candidates;
}

/** As the catalog has it. */
export function foldName({ schema, name }: TableName, { ignoresCase }: Server): TableName {
  return ignoresCase
    ? { schema: schema.toLowerCase(), name: name.toLowerCase() }
    : { schema, name };
}

function toTable(
  { schema, name, facts }: TableName & { readonly facts: MysqlTable },
  aliases: Aliases,
  hasOwnHash: boolean,
  needs: Needs,
): Table {
  const oid = (hasOwnHash ? tableHash : longTableHash)({ schema, name });
  const columns = facts.columns.filter(({ isVirtual }) => !isVirtual || needs === "rows")
    .map((it) => ({
      ...it,
      id: idOf(aliases, oid, columnHash(it.name)),
      isNullable: !it.isNotNull,
    }));
  return {
    schema,
    name,
    oid,
    stableId: idOf(aliases, oid),
    sqlName: sqlNameOf({ schema, name }),
    key: keyOf(facts),
    lacksSnapshots: !facts.hasTransactions,
    columns,
    facts,
  };
}

export function sqlNameOf({ schema, name }: TableName): string {
  return [schema, name].map((it) => it.replaceAll(".", DOT_IN_NAME)).join(".");
}

export function explainUnreadable({ server }: Client, sqlName: string): (error: unknown) => never {
  return (error) => {
    throw DENIED.includes(errorNumber(error))
      ? new PermanentError(whyDenied(server, sqlName))
      : error;
  };
}

function whyDenied({ account }: Server, sqlName: string): string {
  return `the user may not read table ${sqlName}; run ` +
    `\`grant select on ${quoteTable(sqlName)} to ${account}\``;
}

/** Only a pattern with a dot reaches other databases. */
async function listTables(
  { rows, server }: Client,
  { tables, exclude = [] }: Selection,
): Promise<(TableName & { readonly isSequence: boolean })[]> {
  const patterns = tables?.filter((it) => it.includes("*")) ?? ["*"];
  if (patterns.some((it) => !it.includes("."))) defaultSchemaOf(server);
  const where = [...tables ?? [], ...exclude].some((it) => it.includes("."))
    ? "table_schema not in ('mysql', 'sys', 'performance_schema', 'information_schema')"
    : "table_schema = database()";
  const found = await rows(
    `select table_schema, table_name, table_type from information_schema.tables
    where ${where} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED', 'SEQUENCE') order by 1, 2`,
  );
  return found.map(([schema, name, type]) => {
    return { schema: schema ?? "", name: name ?? "", isSequence: type === "SEQUENCE" };
  });
}

function defaultSchemaOf({ database }: Server): string {
  if (database !== null) return database;
  throw new PermanentError("the URL names no database; add it, or write database.table in tables");
}

function whyUnreadable(sqlName: string, facts: MysqlTable, needs: Needs): string | undefined {
  if (facts.columns.length === 0) {
    return `there is no table ${sqlName}; create it, or remove it from tables; ` +
      "if it was renamed, write its new name there";
  }
  if (needs === "rows") return undefined;
  if (facts.isView) return `${sqlName} is not a table; remove it from tables`;
  if (!/^\).* WITH SYSTEM VERSIONING/m.test(facts.version)) return undefined;
  return `table ${sqlName} is system-versioned, so its log has its history in place of its changes; ` +
    `add it to exclude, or run \`alter table ${quoteTable(sqlName)} drop system versioning\``;
}

/** The primary key, or else a unique index without nulls. */
function keyOf({ primaryKey, indexes, columns }: MysqlTable): readonly string[] {
  const isUsable = (name: string) =>
    columns.some((it) => it.name === name && it.isNotNull && !it.isVirtual);
  if (primaryKey.length > 0) return primaryKey;
  return indexes.find((it) => it.isUnique && !it.hasPrefix && it.columns.every(isUsable))
    ?.columns ?? [];
}
