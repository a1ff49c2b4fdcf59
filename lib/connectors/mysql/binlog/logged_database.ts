/** Reads the rows of tables beside the log. No read locks a row or stops a writer, except as `begin` says. */
import { crc32 } from "node:zlib";
import { CatalogChanged, hasKey } from "../../../databases/changes/ports.ts";
import type {
  IsVisible,
  LoggedDatabase,
  Run,
  ScannedRows,
  Scanner,
  Tuple,
} from "../../../databases/changes/ports.ts";
import type { Key } from "../../../steps/capabilities/mirror_ports.ts";
import { Client, type Database } from "../connection/database.ts";
import { DENIED, errorNumber, LOCK_TIMEOUT, NO_TABLE, unavailable } from "../connection/errors.ts";
import { compareKey } from "../columns/key_order.ts";
import { quoteName, quoteTable } from "../connection/quote.ts";
import { columnOf, listOf, MysqlRows } from "../read/row_reader.ts";
import { isTable, readTable } from "../columns/table.ts";
import { PermanentError } from "../../../steps/step.ts";
import { explainUnreadable, type Table } from "./catalog.ts";
import type { GtidSet } from "./gtids.ts";
import { readEnd, startSnapshot, takeSnapshot, waitUntilCommitted } from "./server.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { TextRows } from "./text_rows.ts";

const DEFINITION_CHANGED = 1412;

export class MysqlDatabase implements LoggedDatabase<Table> {
  readonly locksView = "`show processlist`";
  readonly toError = unavailable;

  /** `streamed`: the last transaction that the stream has begun. */
  constructor(
    private readonly database: Database,
    private readonly run: Run,
    private readonly streamed: () => { readonly lsn: bigint; readonly gtids?: GtidSet | undefined },
  ) {}

  markOf({ key, columns }: Table): string {
    return crc32(
      JSON.stringify([
        key,
        columns.map(({ name, type, collation, id }) => [name, type, collation, id]),
      ]),
    ).toString(36);
  }

  isLogged(): boolean {
    return true;
  }

  async estimateRows({ sqlName }: Table): Promise<number> {
    const select = `select table_rows from information_schema.tables where ${isTable(sqlName)}`;
    return Number((await this.use(({ rows }) => rows(select)))[0]?.[0] ?? 0);
  }

  /** The log has the changes of all tables. */
  waitForWriters(): Promise<void> {
    return Promise.resolve();
  }

  waitUntilVisible(): Promise<void> {
    return this.use((client) => waitUntilCommitted(client, this.streamed(), this.run));
  }

  async currentLsn(): Promise<bigint> {
    return (await this.use(readEnd)).lsn;
  }

  rows(): MysqlRows {
    return new MysqlRows(this.database, this.run.signal);
  }

  find(table: Table, keys: readonly Key[]): Promise<readonly (Tuple | undefined)[]> {
    return this.rows().select(table.sqlName, keyColumns(table), table.columns, keys);
  }

  async openScanner(): Promise<MysqlScanner> {
    const { signal } = this.run;
    const link = await this.database.connect(signal);
    return new MysqlScanner(
      new Client(link, { signal, limitMs: MYSQL_LIMITS.readMs }),
      this.database,
    );
  }

  isLocked(error: unknown): boolean {
    return errorNumber(error) === LOCK_TIMEOUT;
  }

  use<T>(task: (client: Client) => Promise<T>): Promise<T> {
    return this.database.use({ signal: this.run.signal }, task);
  }
}

export class MysqlScanner implements Scanner<Table> {
  /** The connection holds the lock of a table, in place of a transaction. */
  #isLocking = false;

  constructor(readonly client: Client, private readonly database: Database) {}

  /** A table without a key needs the place of its snapshot in the log. A busy MySQL shows it only while the table is locked. */
  async begin(table: Table): Promise<IsVisible> {
    const { execute } = this.client;
    await execute("set lock_wait_timeout = 1");
    if (hasKey(table)) return await execute("start transaction read only"), () => true;
    const lsn = await (table.lacksSnapshots ? this.#lockRows(table) : this.#startSnapshot(table));
    return (transaction) => transaction < lsn;
  }

  /** Writers wait until the rows are read, as they do for every `select` of such a table. */
  async #lockRows(table: Table): Promise<bigint> {
    await lockTable(this.client, table);
    this.#isLocking = true;
    return (await readEnd(this.client)).lsn;
  }

  async #startSnapshot(table: Table): Promise<bigint> {
    const start = await startSnapshot(this.client, false);
    if (start.isExact) return start.lsn;
    const { wait } = this.client;
    using link = await this.database.connect(wait.signal);
    const holder = new Client(link, wait);
    await holder.execute("set lock_wait_timeout = 1");
    await lockTable(holder, table);
    await takeSnapshot(this.client);
    return (await readEnd(holder)).lsn;
  }

  async lock({ sqlName, facts }: Table, list = "*"): Promise<void> {
    const { client } = this;
    if (!this.#isLocking) await client.execute("savepoint copy");
    await client.rows(`select ${list} from ${quoteTable(sqlName)} limit 0`).catch(
      (error: unknown) => {
        if ([NO_TABLE, DEFINITION_CHANGED].includes(errorNumber(error))) throw new CatalogChanged();
        explainUnreadable(client, sqlName)(error);
      },
    );
    if ((await readTable(client, sqlName, facts)).version !== facts.version) {
      throw new CatalogChanged();
    }
  }

  async *scan(
    table: Table,
    after: readonly string[],
    limit: number,
  ): AsyncGenerator<ScannedRows> {
    const key = keyColumns(table);
    const rest = after.length > 0
      ? compareKey(key.map((it) => [columnOf(it), it]), ">", after)
      : "true";
    const select = `select ${listOf(table.columns)} from ${quoteTable(table.sqlName)} where ${rest}
      ${key.length > 0 ? `order by ${key.map(columnOf)}` : ""} ${
      limit < Infinity ? `limit ${limit}` : ""
    }`;
    yield* this.stream(select);
  }

  async *stream(select: string): AsyncGenerator<ScannedRows> {
    try {
      const { link, wait } = this.client;
      const rows = new TextRows();
      const batches = link.streamPackets(
        select,
        wait,
        (packet, start, end) => rows.add(packet, start, end),
      );
      for await (const sizes of batches) yield rows.take(sizes);
    } catch (error) {
      throw errorNumber(error) === DEFINITION_CHANGED ? new CatalogChanged() : error;
    }
  }

  async unlock(): Promise<void> {
    await this.client.execute(this.#isLocking ? "unlock tables" : "rollback to savepoint copy");
    this.#isLocking = false;
  }

  async commit(): Promise<void> {
    await this.client.execute("commit");
  }

  [Symbol.dispose](): void {
    this.client.link[Symbol.dispose]();
  }
}

async function lockTable({ execute, server }: Client, table: Table): Promise<void> {
  await execute(`lock tables ${quoteTable(table.sqlName)} read`).catch((error: unknown) => {
    if (!DENIED.includes(errorNumber(error))) throw error;
    throw new PermanentError(
      "it has no key, so its snapshot needs a lock; add a primary key, or run " +
        `\`grant lock tables on ${quoteName(table.schema)}.* to ${server.account}\``,
    );
  });
}

function keyColumns({ key, columns }: Table): Table["columns"] {
  return key.flatMap((name) => columns.find((it) => it.name === name) ?? []);
}
