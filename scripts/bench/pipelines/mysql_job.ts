import { join } from "@std/path";
import { TestMysql } from "../../../tests/support/mysql/start.ts";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { MissingTool } from "../support/tools.ts";
import { bentoOf, COLUMNS, specOf, writeCsv } from "./csv_to_sql.ts";
import { eachVersion } from "../support/versions.ts";
import { expectCount, ifBento, type Job, keptOf, type Run, runBento, runNode } from "./job.ts";

/** Bento cannot write a time with a zone into a `datetime`. */
const TABLE = `drop table if exists orders; create table orders (id bigint primary key, status text,
  net decimal(10, 2), customer text, email text, country text, at text, note text, gross double)`;
/** As a server runs by default. */
export const DURABLE: readonly string[] = [
  ...["--innodb-flush-method=fsync", "--innodb-flush-log-at-trx-commit=1", "--sync-binlog=1"],
];

export async function requireMysql(): Promise<void> {
  if (Deno.env.has("MYSQLD") || await isMet("mysql")) return;
  throw new MissingTool("MySQL is not installed; run `deno task test:install mysql`");
}

export const mysqlJob: Job = {
  name: "mysql",
  title: "CSV, parse, filter, set, upsert into MySQL",
  records: 400_000,
  async prepare(dir, count) {
    await requireMysql();
    const input = await writeCsv(join(dir, "in.csv"), count);
    const server = await TestMysql.start("MySQL", DURABLE);
    const checked = (name: string, start: () => Promise<Run>) => async () => {
      await server.run(TABLE);
      const run = await start();
      expectCount(name, Number(await server.run("select count(*) from orders")), keptOf(count));
      return run;
    };
    const spec = specOf(input, {
      mysql: { url: `${server.url}?ssl-mode=disabled`, table: "orders", key: ["id"] },
    });
    const updates = COLUMNS.slice(1).map((name) => `${name} = new.${name}`).join();
    const bento = bentoOf(input, {
      driver: "mysql",
      dsn: `root@tcp(127.0.0.1:${server.port})/test?interpolateParams=true`,
      suffix: `as new on duplicate key update ${updates}`,
    });
    return {
      runs: new Map([
        ...eachVersion((program) => checked("conveyor", () => runNode(dir, spec, count, program))),
        ...ifBento(checked("bento", () => runBento(dir, bento))),
      ]),
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  },
};
