/**
 * `replace` for MySQL, where a change of a table commits the open transaction. So the rows go to staging tables,
 * and one transaction moves them at the end.
 */
import { hash } from "node:crypto";
import type {
  Alteration,
  Connection,
  Replacement,
  Session,
} from "../../../steps/database/sql/dialect.ts";
import { lacksParent, referredTo } from "../../../steps/database/sql/job_tables.ts";
import { PermanentError } from "../../../steps/step.ts";
import { alter } from "./alterations.ts";
import { Client, type Database } from "../connection/database.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { partsOf, quoteName, quoteTable, quoteText } from "../connection/quote.ts";
import { isTable, type MysqlColumn, readTable } from "../columns/table.ts";

/** What a session needs to write to the staging tables. */
export type Staging = {
  readonly nameOf: (table: string) => string;
  readonly onAltered: (table: string, alteration: Alteration) => void;
};

type Replaced = { readonly exists: boolean; readonly alterations: Alteration[] };

/** The most that the server allows, in seconds. */
const MAX_IDLE = 2_147_483;

export class MysqlReplacement implements Replacement<MysqlColumn> {
  readonly #tables = new Map<string, Replaced>();
  readonly #staged: Connection<MysqlColumn>;
  /** Holds a lock for each staging table, so that no other job takes it for a leftover. */
  #owner: Client | undefined;

  constructor(
    private readonly database: Database,
    connect: (staging: Staging) => Connection<MysqlColumn>,
  ) {
    this.#staged = connect({
      nameOf: stagingNameOf,
      onAltered: (table, alteration) => void this.#tables.get(table)?.alterations.push(alteration),
    });
  }

  transaction<T>(
    signal: AbortSignal,
    body: (session: Session<MysqlColumn>) => Promise<T>,
  ): Promise<T> {
    return this.#staged.transaction(signal, body);
  }

  async clear(names: readonly string[]): Promise<readonly string[]> {
    const client = await this.#connect();
    const existing: string[] = [];
    const triggered: string[] = [];
    for (const name of names) {
      const { columns, isView, lacksTransactions, hasTriggers } = await readTable(client, name);
      if (isView) throw new PermanentError(`${name} is a view; replace its table`);
      if (lacksTransactions) {
        throw new PermanentError(
          `replace needs transactions, but table ${name} ${lacksTransactions}`,
        );
      }
      if (columns.length > 0) existing.push(name);
      if (hasTriggers) triggered.push(name);
    }
    await refuseReferrers(client, existing, [...this.#tables.keys(), ...names]);
    for (const name of names) {
      const staging = quoteTable(stagingNameOf(name));
      const id = hash("sha256", fullNameOf(client, name), "hex").slice(0, 32);
      const [[isLocked] = []] = await client.rows(`select get_lock('conveyor replace ${id}', 0)`);
      if (String(isLocked) !== "1") {
        throw new PermanentError(`another job is replacing table ${name}; wait until it has ended`);
      }
      const exists = existing.includes(name);
      this.#tables.set(name, { exists, alterations: [] });
      await client.execute(`drop table if exists ${staging}`);
      if (exists) await client.execute(`create table ${staging} like ${quoteTable(name)}`);
    }
    return triggered;
  }

  async commit(): Promise<void> {
    if (this.#tables.size === 0) return;
    const client = await this.#connect();
    const moves: string[] = [];
    const renames: string[] = [];
    const deletes: string[] = [];
    for (const [name, { exists, alterations }] of this.#tables) {
      const table = quoteTable(name);
      const staging = quoteTable(stagingNameOf(name));
      const { columns } = await readTable(client, stagingNameOf(name));
      if (!exists) {
        if (columns.length > 0) renames.push(`${staging} to ${table}`);
        continue;
      }
      for (const it of alterations) {
        await alter(client, name, await readTable(client, name), it, false);
      }
      const list = columns.filter((it) => !it.isGenerated).map((it) => quoteName(it.name)).join();
      deletes.push(`delete from ${table}`);
      moves.push(`insert into ${table} (${list}) select ${list} from ${staging}`);
    }
    // Tables can refer to each other, so their keys are checked when all have their rows.
    for (const statement of ["set foreign_key_checks = 0", "begin", ...deletes, ...moves]) {
      await client.execute(statement);
    }
    for (const [name, { exists }] of this.#tables) if (exists) await checkForeignKeys(client, name);
    await client.execute("commit");
    if (renames.length > 0) await client.execute(`rename table ${renames.join(", ")}`);
  }

  async close(): Promise<void> {
    await this.#staged.close();
    const client = this.#owner;
    const staging = [...this.#tables.keys()].map(stagingNameOf).map(quoteTable);
    if (client?.link.isOpen && staging.length > 0) {
      // The next job removes what stays.
      await client.execute("rollback").then(() => client.execute(`drop table if exists ${staging}`))
        .catch(() => {});
    }
    client?.link[Symbol.dispose]();
  }

  async #connect(): Promise<Client> {
    if (this.#owner?.link.isOpen) return this.#owner;
    if (this.#tables.size > 0) {
      throw new PermanentError("the connection of replace was lost, so run the job again");
    }
    const { signal } = new AbortController();
    const link = await this.database.connect(signal);
    const client = this.#owner = new Client(link, { signal, limitMs: MYSQL_LIMITS.readMs });
    await client.execute(`set wait_timeout = ${MAX_IDLE}`);
    return client;
  }
}

export async function hasRows({ rows }: Client, sqlName: string): Promise<boolean> {
  return (await rows(`select 1 from ${sqlName} limit 1`)).length > 0;
}

/** In the database of the table, and the same for every job. */
function stagingNameOf(table: string): string {
  const at = table.lastIndexOf(".") + 1;
  return `${table.slice(0, at)}conveyor_new_${hash("sha256", table.slice(at), "hex").slice(0, 16)}`;
}

function fullNameOf({ server }: Client, table: string): string {
  const [name, database = server.database ?? ""] = partsOf(table);
  return `${quoteName(database)}.${quoteName(name)}`;
}

async function refuseReferrers(
  client: Client,
  names: readonly string[],
  replaced: readonly string[],
): Promise<void> {
  const inside = new Set(replaced.map((it) => fullNameOf(client, it)));
  for (const table of names) {
    const [name, database = client.server.database ?? ""] = partsOf(table);
    const referrers = await client.rows(`
      select distinct constraint_schema, table_name from information_schema.referential_constraints
      where unique_constraint_schema = ${quoteText(database)} and referenced_table_name = ${
      quoteText(name)
    }`);
    for (const parts of referrers) {
      const sqlName = parts.map((it) => quoteName(String(it))).join(".");
      if (inside.has(sqlName) || !await hasRows(client, sqlName)) continue;
      throw referredTo(table, parts.join("."));
    }
  }
}

async function checkForeignKeys({ rows }: Client, table: string): Promise<void> {
  const parts = await rows(`
    select constraint_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name
    from information_schema.key_column_usage where ${
    isTable(table)
  } and referenced_table_name is not null`);
  for (const [name, own] of Map.groupBy(parts, ([name]) => String(name))) {
    const pairs = own.map((part) => part.map((it) => quoteName(String(it))));
    const [[, , database, parent] = []] = pairs;
    const columns = pairs.map(([, column]) => `c.${column}`);
    const isSame = pairs.map(([, column, , , other]) => `p.${other} = c.${column}`).join(" and ");
    const [found] = await rows(`select ${columns} from ${quoteTable(table)} c
      where ${columns.map((it) => `${it} is not null`).join(" and ")}
        and not exists (select 1 from ${database}.${parent} p where ${isSame}) limit 1`);
    if (found !== undefined) throw lacksParent(table, name, `(${found})`);
  }
}
