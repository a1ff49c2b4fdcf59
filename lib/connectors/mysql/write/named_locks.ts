import { MYSQL_LIMITS } from "../limits.ts";
import { Client, type Database } from "../connection/database.ts";
import { errorNumber, LOCK_TIMEOUT, messageOf, NO_TABLE } from "../connection/errors.ts";
import { quoteTable, quoteText } from "../connection/quote.ts";

const LOCKS_TABLE = "conveyor_locks";
/** Percona XtraDB Cluster in strict mode, and MariaDB with Galera. */
const REFUSAL = /prohibits use of GET_LOCK|support 'GET_LOCK in cluster/;

/**
 * Locks that outlast a change of a table, which commits. A server that refuses `get_lock` gets a row for each lock
 * instead, which a second connection inserts and never commits.
 */
export class NamedLocks implements Disposable {
  /** Whether the caller's connection has locks to release. */
  hasOwn = false;
  #holder: Client | undefined;
  readonly #heldRows = new Set<string>();

  constructor(private readonly database: Database) {}

  get isLost(): boolean {
    return this.#holder?.link.isOpen === false;
  }

  /** Returns false if another session keeps the lock for `waitSecs`. `table` is the one that the lock protects. */
  async take(client: Client, name: string, table: string, waitSecs: number): Promise<boolean> {
    if (this.#holder === undefined) {
      try {
        const [[result] = []] = await client.rows(
          `select get_lock(${quoteText(name)}, ${waitSecs})`,
        );
        this.hasOwn = true;
        return String(result) === "1";
      } catch (error) {
        if (!REFUSAL.test(messageOf(error))) throw error;
      }
    }
    if (this.#heldRows.has(name)) return true;
    const holder = this.#holder ??= await this.#startHolder(client);
    await holder.execute(`set innodb_lock_wait_timeout = ${Math.max(1, Math.ceil(waitSecs))}`);
    const locks = quoteTable(table.slice(0, table.lastIndexOf(".") + 1) + LOCKS_TABLE);
    const isTaken = await insertLock(holder, locks, name).catch(async (error: unknown) => {
      if (errorNumber(error) !== NO_TABLE) throw error;
      await this.#createTable(client, locks);
      return await insertLock(holder, locks, name);
    });
    if (isTaken) this.#heldRows.add(name);
    return isTaken;
  }

  [Symbol.dispose](): void {
    this.#holder?.link[Symbol.dispose]();
  }

  async #startHolder(client: Client): Promise<Client> {
    const holder = this.#holder = await this.#connect(client);
    await holder.execute(`set wait_timeout = ${MYSQL_LIMITS.maxIdleSecs}`);
    // Without gap locks, the locks of other names stay free.
    await holder.execute("set transaction isolation level read committed");
    await holder.execute("begin");
    return holder;
  }

  /** The statement commits, so it gets a connection of its own. In a cluster, it also aborts all holders of the table. */
  async #createTable(client: Client, locks: string): Promise<void> {
    const { link, execute } = await this.#connect(client);
    const columns = "name varbinary(64) primary key";
    await execute(`create table if not exists ${locks} (${columns}) engine = InnoDB`)
      .finally(() => link[Symbol.dispose]());
  }

  async #connect({ wait }: Client): Promise<Client> {
    return new Client(await this.database.connect(wait.signal), wait);
  }
}

async function insertLock({ execute }: Client, locks: string, name: string): Promise<boolean> {
  try {
    await execute(`insert into ${locks} values (${quoteText(name)})`);
    return true;
  } catch (error) {
    if (errorNumber(error) === LOCK_TIMEOUT) return false;
    throw error;
  }
}
