import { join } from "@std/path";
import { TestMysql } from "../../../../tests/support/mysql/start.ts";
import { isMet } from "../../../../tests/support/needs/mod.ts";
import { MissingTool } from "../../support/tools.ts";
import { writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { startDatabase } from "./postgres.ts";
import { conveyorCopy, pgloader, sling } from "./programs.ts";
import { checked, postgresTarget } from "./targets.ts";

const TABLE = `create table orders (id bigint primary key, status text, net decimal(10, 2),
  customer text, email text, country text, at datetime, note text)`;

/** The server is MariaDB, since pgloader 3.6 has no method of authentication that MySQL 9 accepts. */
export const mysqlTableJob: Job = {
  name: "mysql_table",
  title: "a MariaDB table to PostgreSQL",
  records: 1_000_000,
  async prepare(dir, count) {
    if (!await isMet("mariadb")) {
      throw new MissingTool("MariaDB is not installed; run `deno task test:install mariadb`");
    }
    const input = await writeCsv(join(dir, "orders.csv"), count);
    await using stack = new AsyncDisposableStack();
    const { url, client } = stack.use(await startDatabase());
    const source = stack.use(await TestMysql.start("MariaDB", [`--secure-file-priv=${dir}`]));
    await source.run(`${TABLE};
      load data infile '${input}' into table orders fields terminated by ',' ignore 1 lines
        (id, status, net, customer, email, country, @at, note) set at = left(@at, 19)`);
    // pgloader writes into a schema with the name of the MySQL database.
    await client.query("create schema test; set search_path = test, public");
    const runs = new Map(checked(postgresTarget(client), count, [
      ...conveyorCopy([`${source.url}?ssl-mode=disabled`, url, "--table", "orders"]),
      ...pgloader(dir, [source.url, url]),
      ...sling(dir, { url: source.url, table: "test.orders" }, { url, table: "public.orders" }),
    ]));
    const kept = stack.move();
    return { runs, [Symbol.asyncDispose]: () => kept.disposeAsync() };
  },
};
