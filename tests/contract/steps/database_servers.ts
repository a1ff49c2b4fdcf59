/** The databases of the contract of steps. */
import { DatabaseSync } from "node:sqlite";
import postgres from "postgres";
import { TestMysql } from "../../support/mysql/start.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { retry, until } from "../../support/until.ts";

export type TestDatabase = {
  readonly url: string;
  run(statements: string): Promise<unknown>;
  /** Runs a statement in a new transaction, and returns its commit. */
  begin(statement: string): Promise<() => Promise<unknown>>;
};

export type DatabaseServer = TestDatabase & {
  countRows(table: string): Promise<number>;
  /** Removes the changes that the server keeps for its readers. */
  dropLog(): Promise<unknown>;
  /** The error of a source of changes after `dropLog`. */
  readonly lostLog: RegExp;
};

type StartServer = (stack: AsyncDisposableStack) => Promise<DatabaseServer>;

export const DATABASE_SERVERS: Readonly<Record<string, StartServer>> = {
  async postgres(stack) {
    const { url } = stack.use(
      await TestPostgres.start("server", { settings: ["wal_level = logical"] }),
    );
    const connect = (): postgres.Sql => stack.adopt(postgres(url, { max: 1 }), (it) => it.end());
    const sql = connect();
    return {
      url,
      run: (statements) => sql.unsafe(statements),
      async begin(statement) {
        const session = connect();
        await session.unsafe(`begin; ${statement}`);
        return () => session.unsafe("commit");
      },
      countRows: async (table) => (await sql.unsafe(`select 1 from ${table}`)).length,
      dropLog: () =>
        retry(
          "the slots are released",
          () => sql`select pg_drop_replication_slot(slot_name) from pg_replication_slots`,
        ),
      lostLog: /is gone, and with it the changes that were not read/,
    };
  },

  async mysql(stack) {
    const server = stack.use(await TestMysql.start("MariaDB"));
    return {
      url: server.url,
      run: (statements) => server.run(statements),
      async begin(statement) {
        const session = stack.use(await server.connect());
        await session.run(`begin; ${statement}`);
        return () => session.run("commit");
      },
      countRows: async (table) => (await server.run(`select 1 from ${table}`)).length,
      async dropLog() {
        const newest = (await server.run("flush binary logs; show binary logs")).at(-1)?.split(
          ",",
        )[0];
        await until("the purge", async () => {
          const files = await server.run(`purge binary logs to '${newest}'; show binary logs`);
          return files.length === 1 || undefined;
        });
      },
      lostLog: /the binary log no longer has the changes/,
    };
  },
};

export function openSqlite(stack: AsyncDisposableStack, path: string): TestDatabase {
  const database = stack.use(new DatabaseSync(path, { timeout: 30_000 }));
  database.exec("pragma journal_mode = wal");
  const run = (statements: string): Promise<void> => Promise.resolve(database.exec(statements));
  return {
    url: path,
    run,
    async begin(statement) {
      await run(`begin; ${statement}`);
      return () => run("commit");
    },
  };
}
