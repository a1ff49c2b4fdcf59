/** The table that takes the rows of `replace` until the job ends. */
import { hash } from "node:crypto";
import { PermanentError } from "../../../steps/step.ts";
import { definitionOf, type MysqlColumn, type MysqlTable, readTable } from "../columns/table.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber } from "../connection/errors.ts";
import { partsOf, quoteName, quoteTable } from "../connection/quote.ts";

/** In the database of the table, and the same for every job. */
export function stagingNameOf(table: string): string {
  return nameBeside(table, "new");
}

/** The name of a table between its exchange with the staging table and its drop. */
export function retiredNameOf(table: string): string {
  return nameBeside(table, "old");
}

function nameBeside(table: string, role: "new" | "old"): string {
  const at = table.lastIndexOf(".") + 1;
  return `${table.slice(0, at)}conveyor_${role}_${
    hash("sha256", table.slice(at), "hex").slice(0, 16)
  }`;
}

/** Drops what a killed job has left. Throws PermanentError if the role may have no staging table. */
export async function dropLeftovers(client: Client, name: string): Promise<void> {
  const staging = quoteTable(stagingNameOf(name));
  await client.execute(`drop table if exists ${staging}`).catch((error: unknown) => {
    if (!DENIED.includes(errorNumber(error))) throw error;
    const [, database = client.server.database ?? ""] = partsOf(name);
    throw new PermanentError(
      `the new rows of table ${name} first go to a table beside it; run ` +
        `\`grant create, drop on ${quoteName(database)}.* to ${client.server.account}\``,
    );
  });
  // A role that may not drop this table has never made it.
  await client.execute(`drop table if exists ${quoteTable(retiredNameOf(name))}`).catch(
    (error: unknown) => {
      if (!DENIED.includes(errorNumber(error))) throw error;
    },
  );
}

/** A staging table has no triggers, so it allows null in the columns that a trigger could fill. */
export async function createStaging(
  client: Client,
  name: string,
  table: MysqlTable,
): Promise<void> {
  const staging = quoteTable(stagingNameOf(name));
  await client.execute(`create table ${staging} like ${quoteTable(name)}`);
  const relaxed = fillableColumns(table);
  const changes = relaxed.flatMap((it) => definitionOf(it, table) ?? [])
    .map((definition) => `modify column ${definition.replace(" NOT NULL", " NULL")}`);
  if (changes.length === 0) return;
  const isInKey = relaxed.some((it) => table.primaryKey.includes(it.name));
  const rekey = isInKey
    ? ["drop primary key", `add unique (${table.primaryKey.map(quoteName)})`]
    : [];
  const alter = (parts: readonly string[]) => client.execute(`alter table ${staging} ${parts}`);
  // A server can require a primary key, or an index `not null`. Rows without a value are dead letters then.
  await alter([...rekey, ...changes]).catch((error: unknown) => {
    if (!client.link.isOpen) throw error;
  });
}

/** The statement that moves the rows. It leaves out a column without values, as the records did, for its trigger. */
export async function moveStatement(
  client: Client,
  name: string,
  table: MysqlTable,
): Promise<string> {
  const staging = quoteTable(stagingNameOf(name));
  const { columns } = await readTable(client, stagingNameOf(name));
  // MariaDB refuses a `select` that lacks such a column, and gives the trigger null in either case.
  const fillable = client.server.isMariaDb
    ? []
    : fillableColumns(table).map((it) => quoteName(it.name));
  const [counts = []] = fillable.length === 0
    ? []
    : await client.rows(`select ${fillable.map((it) => `count(${it})`)} from ${staging}`);
  const unset = fillable.filter((_, i) => Number(counts[i]) === 0);
  const all = columns.filter((it) => !it.isGenerated).map((it) => quoteName(it.name));
  const list = unset.length === all.length ? all : all.filter((it) => !unset.includes(it));
  return `insert into ${quoteTable(name)} (${list}) select ${list} from ${staging}`;
}

/** In a JSON column, `not null` decides what `null` means, so it stays. */
function fillableColumns({ columns, hasTriggers }: MysqlTable): MysqlColumn[] {
  return hasTriggers ? columns.filter((it) => it.isRequired && it.family !== "json") : [];
}
