/**
 * `replace` for MySQL, where a change of a table commits the open transaction. So the rows go to staging tables,
 * and one transaction moves them at the end.
 */
import { hash } from "node:crypto";
import type {
  Alteration,
  Connection,
  Patches,
  Replacement,
  Session,
} from "../../../databases/sql/dialect.ts";
import type { ReplaceProof } from "../../../databases/sql/job/replace_proof.ts";
import type { ServerSettings } from "../../../steps/options/server_settings.ts";
import { PermanentError, type TableLink, type TablePatch } from "../../../steps/step.ts";
import { alter, statementOf } from "./alterations.ts";
import { Client, type Database } from "../connection/database.ts";
import { errorNumber, unavailable } from "../connection/errors.ts";
import { setZone } from "../connection/session_settings.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { quoteTable } from "../connection/quote.ts";
import { CREATED_FOR, type MysqlColumn, type MysqlTable, readTable } from "../columns/table.ts";
import {
  checkForeignKeys,
  describeHiddenKeys,
  findReferrers,
  fullNameOf,
  probeHiddenKeys,
  refuseReferrers,
  rehearseDelete,
} from "./foreign_keys.ts";
import { NamedLocks } from "./named_locks.ts";
import { executeCounted } from "./row_counters.ts";
import {
  createStaging,
  dropLeftovers,
  moveStatement,
  retiredNameOf,
  stagingNameOf,
} from "./staging_table.ts";
import { continueCounter, deleteByKey, type MysqlPart } from "./replaced_part.ts";

/** What a session needs to write to the staging tables. */
export type Staging = {
  readonly nameOf: (table: string) => string;
  readonly onAltered: (table: string, alteration: Alteration) => void;
  readonly part?: MysqlPart | undefined;
};

type Options = ServerSettings & Pick<Staging, "part"> & {
  readonly syncs: boolean;
  readonly key: readonly string[];
};

type Replaced = {
  /** The definition of the table before the job. */
  readonly table: MysqlTable;
  readonly mayHaveHiddenKeys: boolean;
  /** The changes of its staging table, which the table gets at the end. */
  readonly alterations: Alteration[];
  readonly patch?: TablePatch | undefined;
};

/** `doubts` are the tables that can have hidden keys. `renames` and `retired` are parts of statements. */
type Staged = Readonly<Record<"doubts" | "renames" | "retired", readonly string[]>> & {
  readonly client: Client;
};

export class MysqlReplacement implements Replacement<MysqlColumn> {
  readonly #tables = new Map<string, Replaced>();
  readonly #staged: Connection<MysqlColumn>;
  /** Holds a lock for each staging table, so that no other job takes it for a leftover. */
  #owner: Client | undefined;
  readonly #locks: NamedLocks;
  #hasLocks = false;
  #undoStatements: string[] = [];

  constructor(
    private readonly database: Database,
    private readonly proof: ReplaceProof,
    private readonly options: Options,
    connect: (staging: Staging) => Connection<MysqlColumn>,
  ) {
    this.#locks = new NamedLocks(database);
    this.#staged = connect({
      nameOf: stagingNameOf,
      part: options.part,
      onAltered: (table, alteration) => void this.#tables.get(table)?.alterations.push(alteration),
    });
  }

  transaction<T>(
    signal: AbortSignal,
    body: (session: Session<MysqlColumn>) => Promise<T>,
  ): Promise<T> {
    return this.#staged.transaction(signal, body);
  }

  async inspect(names: readonly string[]): Promise<void> {
    await this.#inspect(await this.#connect(), names);
  }

  async countPart(name: string): Promise<number> {
    const client = await this.#connect();
    await this.#enterServerZone(client);
    return await this.options.part?.countRows(client, name) ?? 0;
  }

  async hold(names: readonly string[], isDryRun: boolean): Promise<TableLink[]> {
    if (isDryRun) return [];
    const client = await this.#connect();
    const byFullName = new Map(names.map((it) => [fullNameOf(client, it), it]));
    const links: TableLink[] = [];
    for (const parent of names) {
      await this.#lock(client, parent);
      for (const referrer of await findReferrers(client, parent)) {
        const child = byFullName.get(fullNameOf(client, referrer));
        if (child !== undefined) links.push({ child, parent, isImmediate: false });
      }
    }
    return links;
  }

  async clear(names: readonly string[], patches: Patches): Promise<readonly string[]> {
    const client = await this.#connect();
    const found = await this.#inspect(client, names);
    for (const [name, replaced] of found) {
      await this.#lock(client, name);
      this.#tables.set(name, { ...replaced, patch: patches.get(name) });
      await dropLeftovers(client, name);
      if (!exists(replaced)) continue;
      await createStaging(client, name, replaced.table);
      if (this.options.part === undefined) continue;
      await continueCounter(client, name, replaced.table);
      await this.options.part.indexStaging(client, name);
    }
    return names.filter((name) => found.get(name)?.table.hasTriggers);
  }

  firesTriggers(): boolean {
    return this.#tables.values().some(({ table }) => table.hasTriggers);
  }

  async commit(): Promise<void> {
    if (this.#tables.size === 0) return;
    const { client, doubts, renames, retired } = await this.#stage().catch((error: unknown) => {
      if (error instanceof PermanentError) throw error;
      const isLost = errorNumber(error) === 0;
      throw new PermanentError({
        ...unavailable(error).data,
        ...isLost && { failureKind: "no_answer" },
      });
    });
    // The commit can take effect without an answer, and the columns then have values.
    this.#undoStatements = [];
    await client.execute("commit");
    for (const name of doubts) this.proof.onDoubt(describeHiddenKeys(client, name));
    if (renames.length > 0) await client.execute(`rename table ${renames.join(", ")}`);
    // The next job removes what stays.
    if (retired.length > 0) await client.execute(`drop table ${retired}`).catch(() => {});
  }

  /** Does all but the last statements. After its failure, the tables surely have their old rows. */
  async #stage(): Promise<Staged> {
    const client = await this.#connect();
    const { part } = this.options;
    const existing = new Map([...this.#tables].filter(([, it]) => exists(it)));
    const renames: string[] = [];
    const retired: string[] = [];
    for (const [name, replaced] of this.#tables) {
      if (exists(replaced) && (part || !await isExchanged(client, name, replaced))) continue;
      const staging = stagingNameOf(name);
      if ((await readTable(client, staging)).columns.length === 0) continue;
      await this.#countRows(client, name, staging);
      if (existing.delete(name)) {
        retired.push(quoteTable(retiredNameOf(name)));
        renames.push(`${quoteTable(name)} to ${retired.at(-1)}`);
      }
      renames.push(`${quoteTable(staging)} to ${quoteTable(name)}`);
    }
    const doubts: string[] = [];
    for (const [name, { mayHaveHiddenKeys }] of existing) {
      await this.#refuseReferrers(client, name, []);
      if (mayHaveHiddenKeys && !await rehearseDelete(client, name)) doubts.push(name);
    }
    for (const [name, { alterations }] of existing) {
      for (const it of alterations) await this.#alter(client, name, it);
    }
    await this.#moveRows(client, existing);
    return { client, doubts, renames, retired };
  }

  async close(): Promise<void> {
    await this.#staged.close();
    const client = this.#owner;
    const staging = [...this.#tables.keys()].map(stagingNameOf).map(quoteTable);
    if (client?.link.isOpen && staging.length > 0) {
      // The next job removes what stays.
      const statements = ["rollback", `drop table if exists ${staging}`, ...this.#undoStatements];
      for (const statement of statements) await client.execute(statement).catch(() => {});
    }
    client?.link[Symbol.dispose]();
    this.#locks[Symbol.dispose]();
  }

  async #inspect(client: Client, names: readonly string[]): Promise<ReadonlyMap<string, Replaced>> {
    const found = new Map<string, Replaced>();
    for (const name of names) {
      const table = await readTable(client, name);
      if (table.isView) throw new PermanentError(`${name} is a view; replace its table`);
      if (table.lacksTransactions) {
        throw new PermanentError(
          `replace needs transactions, but table ${name} ${table.lacksTransactions}`,
        );
      }
      const isNew = table.columns.length === 0;
      if (!isNew) await this.#refuseReferrers(client, name, names);
      if (!isNew) await this.options.part?.inspect(client, name, table);
      const mayHaveHiddenKeys = !isNew && await probeHiddenKeys(client, name, table);
      found.set(name, { table, mayHaveHiddenKeys, alterations: [] });
    }
    return found;
  }

  async #lock(client: Client, name: string): Promise<void> {
    const id = hash("sha256", fullNameOf(client, name), "hex").slice(0, 32);
    if (!await this.#locks.take(client, `conveyor replace ${id}`, name, 0)) {
      throw new PermanentError(`another job is replacing table ${name}; wait until it has ended`);
    }
    this.#hasLocks = true;
  }

  /** A sync checks the rows of the referrers before its commit instead. */
  async #refuseReferrers(client: Client, name: string, others: readonly string[]): Promise<void> {
    if (!this.options.syncs) {
      await refuseReferrers(client, name, [...this.#tables.keys(), ...others]);
    }
  }

  /** An alteration is committed at once, so `close` drops new columns if the rows are refused. */
  async #alter(client: Client, name: string, alteration: Alteration): Promise<void> {
    const table = await readTable(client, name);
    await alter(client, name, table, alteration, false);
    for (const column of alteration.kind === "add" ? alteration.columns : []) {
      this.#undoStatements.push(statementOf(name, table, { kind: "drop", name: column.name }));
    }
  }

  /** Leaves its transaction open. */
  async #moveRows(client: Client, tables: ReadonlyMap<string, Replaced>): Promise<void> {
    const moves: string[] = [];
    for (const [name, { table }] of tables) moves.push(await moveStatement(client, name, table));
    // Triggers run in the server's zone. A `timestamp` goes from column to column without a conversion.
    await this.#enterServerZone(client);
    // Tables can refer to each other, so their keys are checked when all have their rows.
    await client.execute("set foreign_key_checks = 0");
    // The delete then locks the gaps too, so that other writers wait.
    await client.execute("set transaction isolation level repeatable read");
    await client.execute("begin");
    for (const [name, { table, patch }] of tables) {
      for (const statement of await this.#listDeletes(client, name, patch)) {
        const { rowCount, deletedCount } = await executeCounted(client, statement);
        // MariaDB counts a row for the table and for its partition.
        const isTwice = client.server.isMariaDb && / PARTITION BY /.test(table.version);
        if (deletedCount > (isTwice ? 2 : 1) * rowCount) this.proof.onRowsLost(undefined);
      }
    }
    for (const move of moves) {
      if ((await executeCounted(client, move)).deletedCount > 0) this.proof.onRowsLost(undefined);
    }
    const checked = new Set(tables.keys().map((it) => fullNameOf(client, it)));
    for (const name of tables.keys()) {
      // A row can have been added to a referrer before the delete locked its parent.
      await this.#refuseReferrers(client, name, []);
      await this.#countRows(client, name, name, this.options.part);
      await checkForeignKeys(client, name);
      for (const it of this.options.syncs ? await findReferrers(client, name) : []) {
        if (checked.size < checked.add(fullNameOf(client, it)).size) {
          await checkForeignKeys(client, it);
        }
      }
    }
  }

  async #listDeletes(
    client: Client,
    name: string,
    patch: TablePatch | undefined,
  ): Promise<string[]> {
    const { part, key } = this.options;
    const statement = `delete from ${quoteTable(name)}`;
    if (part === undefined) {
      return patch?.conditions.map((it) => `${statement} where ${it}`) ?? [statement];
    }
    const condition = await part.conditionFor(client, name, await readTable(client, name));
    return [`${statement} where ${condition}`, ...key.length > 0 ? [deleteByKey(name, key)] : []];
  }

  async #enterServerZone(client: Client): Promise<void> {
    const { zone } = client.server;
    if (this.options.serverSettings && zone !== undefined) await setZone(client, zone.setting);
  }

  /** `holder`: the table that has the rows of `name` now. */
  async #countRows(client: Client, name: string, holder: string, part?: MysqlPart): Promise<void> {
    if (part !== undefined) return this.proof.onCounted([name], await part.countRows(client, name));
    const [[count] = []] = await client.rows(`select count(*) from ${quoteTable(holder)}`);
    this.proof.onCounted([name], Number(count));
  }

  async #connect(): Promise<Client> {
    if (this.#owner?.link.isOpen && !this.#locks.isLost) return this.#owner;
    if (this.#hasLocks) {
      throw new PermanentError("the connection of replace was lost, so run the job again");
    }
    const { signal } = new AbortController();
    const link = await this.database.connect(signal);
    const client = this.#owner = new Client(link, { signal, limitMs: MYSQL_LIMITS.readMs });
    await client.execute(`set wait_timeout = ${MYSQL_LIMITS.maxIdleSecs}`);
    return client;
  }
}

/**
 * Whether the staging table takes the place of the table, whose old rows need not fit a new type or key. Views and
 * grants follow the name, and the staging table has the indexes. Triggers and foreign keys would stay behind.
 */
async function isExchanged(
  client: Client,
  name: string,
  { table, alterations, patch, mayHaveHiddenKeys }: Replaced,
): Promise<boolean> {
  if (patch !== undefined || alterations.every(({ kind }) => kind === "add")) return false;
  if (table.hasTriggers || table.hasForeignKeys || mayHaveHiddenKeys) return false;
  return table.columns[0]?.comment.startsWith(CREATED_FOR) === true &&
    (await findReferrers(client, name)).length === 0;
}

function exists({ table }: Replaced): boolean {
  return table.columns.length > 0;
}
