/** The tables of a source, and what the catalog says about them. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { LoggedTable } from "../../../steps/database/changes/ports.ts";
import type { Client } from "../database.ts";
import { DENIED, errorNumber } from "../errors.ts";
import { partsOf, quoteTable } from "../quote.ts";
import { type MysqlColumn, type MysqlTable, readTable } from "../table.ts";
import { DOT_IN_NAME } from "../../../steps/database/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import { fitInPosition } from "./position.ts";
import { type Aliases, columnHash, idOf, tableHash } from "./stable_ids.ts";
import type { TableName } from "./statements.ts";

export type Table = Omit<LoggedTable, "columns"> & {
  /** Without virtual ones. */
  readonly columns:
    readonly (MysqlColumn & { readonly id: number; readonly isNullable: boolean })[];
  readonly facts: MysqlTable;
};

export type Catalog = { readonly tables: readonly Table[] };

const OWN_TABLES = /^conveyor_(tables|requests|progress)$/;

/** `listed`: the option `tables`. `before` saves statements. */
export async function readCatalog(
  client: Client,
  listed: readonly string[] | undefined,
  aliases: Aliases,
  before: Catalog = { tables: [] },
): Promise<Catalog> {
  const tables = new Map<number, Table>();
  for (const name of await namesOf(client, listed)) {
    const [oid, sqlName] = [tableHash(name), sqlNameOf(name)];
    const known = before.tables.find((it) => it.sqlName === sqlName)?.facts;
    const facts = await readTable(client, sqlName, known).catch(explainUnreadable(client, sqlName));
    if (facts.columns.length === 0 && listed === undefined) continue;
    check(sqlName, facts);
    const other = tables.get(oid)?.sqlName ?? sqlName;
    if (other !== sqlName) {
      throw new PermanentError(
        `tables ${other} and ${sqlName} have the same hash; read them in two pipelines`,
      );
    }
    const columns = facts.columns.filter(({ isVirtual }) => !isVirtual)
      .map((it) => ({
        ...it,
        id: idOf(aliases, oid, columnHash(it.name)),
        isNullable: !it.isNotNull,
      }));
    tables.set(oid, {
      ...name,
      oid,
      stableId: idOf(aliases, oid),
      sqlName,
      key: keyOf(facts),
      columns,
      facts,
    });
  }
  if (fitInPosition([...tables.keys()])) return { tables: [...tables.values()] };
  throw new PermanentError(
    `${tables.size} tables exceed the ${STEP_LIMITS.positionBytes} bytes of a position; divide them among ` +
      "several pipelines with the option tables",
  );
}

export function sqlNameOf({ schema, name }: TableName): string {
  return [schema, name].map((it) => it.replaceAll(".", DOT_IN_NAME)).join(".");
}

export function explainUnreadable({ server }: Client, sqlName: string): (error: unknown) => never {
  return (error) => {
    if (!DENIED.includes(errorNumber(error))) throw error;
    throw new PermanentError(
      `the user may not read table ${sqlName}; run \`grant select on ${
        quoteTable(sqlName)
      } to ${server.account}\``,
    );
  };
}

async function namesOf(
  { rows, server }: Client,
  listed: readonly string[] | undefined,
): Promise<TableName[]> {
  const all = "select table_name from information_schema.tables where table_schema = database() " +
    "and table_type in ('BASE TABLE', 'SYSTEM VERSIONED') order by 1";
  const parts = listed?.map(partsOf) ??
    (server.database === null ? [[""] as [string]] : (await rows(all))
      .flatMap(([name]): [string][] => OWN_TABLES.test(name ?? "") ? [] : [[name ?? ""]]));
  const fold = (name: string) => server.ignoresCase ? name.toLowerCase() : name;
  return parts.map(([name, schema = server.database]: [string, (string | null)?]) => {
    if (schema !== null) return { schema: fold(schema), name: fold(name) };
    throw new PermanentError(
      "the URL names no database; add it, or write database.table in tables",
    );
  });
}

function check(sqlName: string, { columns, isView, version }: MysqlTable): void {
  const problem = columns.length === 0
    ? `there is no table ${sqlName}; create it, or remove it from tables; if it was renamed, write its new name there`
    : isView
    ? `${sqlName} is not a table; remove it from tables`
    : /^\).* WITH SYSTEM VERSIONING/m.test(version)
    ? `table ${sqlName} is system-versioned, so its log has its history in place of its changes; list the others in tables`
    : undefined;
  if (problem !== undefined) throw new PermanentError(problem);
}

/** The primary key, or else a unique index without nulls. */
function keyOf({ primaryKey, indexes, columns }: MysqlTable): readonly string[] {
  const isUsable = (name: string) =>
    columns.some((it) => it.name === name && it.isNotNull && !it.isVirtual);
  if (primaryKey.length > 0) return primaryKey;
  return indexes.find((it) => it.isUnique && !it.hasPrefix && it.columns.every(isUsable))
    ?.columns ?? [];
}
