/** CSV into a new SQLite database. */
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { NULL_WORD, writeCsvWithNulls } from "./order_files.ts";
import { type Contender, conveyorCopy, peer, sling } from "./programs.ts";
import { checked, removeIfPresent, type Target } from "./targets.ts";

const TABLE = `create table orders (id integer, status text, net real, customer text, email text,
  country text, at text, note text)`;

export const loadSqliteJob: Job = {
  name: "load_sqlite",
  title: "CSV into a new SQLite database",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    const path = join(dir, "orders.db");
    const runs = new Map(checked(sqliteTarget(path), count, [
      ...conveyorCopy([input, path]),
      ...sqliteImport(input, path),
      ...sling(dir, { file: input }, { url: `sqlite://${path}`, table: "main.orders" }),
    ]));
    return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
  },
};

/** `sqlite3` has no word for null, and stores it as text. */
export const loadSqliteNullJob: Job = {
  name: "load_sqlite_null",
  title: "CSV with --null into a new SQLite database",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsvWithNulls(dir, count);
    const path = join(dir, "orders.db");
    const runs = new Map(checked(sqliteTarget(path), count, [
      ...conveyorCopy([input, path, "--into", "orders", "--null", NULL_WORD]),
      ...sqliteImport(input, path),
    ]));
    return { runs, [Symbol.asyncDispose]: () => Promise.resolve() };
  },
};

function sqliteImport(input: string, path: string): Contender[] {
  const importCsv = `.import --csv --skip 1 '${input}' orders`;
  return peer("sqlite3 .import", ["sqlite3", path, TABLE, importCsv]);
}

function sqliteTarget(path: string): Target {
  return {
    async reset() {
      for (const suffix of ["", "-wal", "-shm"]) await removeIfPresent(path + suffix);
    },
    countRows() {
      using database = new DatabaseSync(path);
      const row = database.prepare("select count(*) as count from orders").get();
      return Promise.resolve(Number(row?.count));
    },
  };
}
