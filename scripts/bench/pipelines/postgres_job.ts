import { join } from "@std/path";
import pg from "pg";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { MissingTool, requireTools } from "../support/tools.ts";
import { bentoOf, COLUMNS, FIELDS, specOf, writeCsv } from "./csv_to_sql.ts";
import { eachVersion } from "../support/versions.ts";
import {
  expectCount,
  ifBento,
  type Job,
  keptOf,
  type Run,
  runBento,
  runCommand,
  runNode,
} from "./job.ts";

const TABLE = `drop table if exists orders; create table orders (id bigint primary key, status text,
  net numeric, customer text, email text, country text, at timestamptz, note text, gross numeric)`;

export const postgresJob: Job = {
  name: "postgres",
  title: "CSV, parse, filter, set, upsert into PostgreSQL",
  records: 400_000,
  async prepare(dir, count) {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    requireTools("psql");
    const input = await writeCsv(join(dir, "in.csv"), count);
    const server = await TestPostgres.start("server");
    const url = `${server.url}?sslmode=disable`;
    const client = new pg.Client(url);
    await client.connect();
    await client.query("alter system set fsync = on");
    await client.query("select pg_reload_conf()");
    const checked = (name: string, rows: number, start: () => Promise<Run>) => async () => {
      await client.query(TABLE);
      await client.query("checkpoint");
      const run = await start();
      expectCount(
        name,
        Number((await client.query("select count(*) from orders")).rows[0].count),
        rows,
      );
      return run;
    };
    const spec = specOf(input, { postgres: { url, table: "orders", key: ["id"] } });
    const inserts = (exactlyOnce: boolean) =>
      checked("conveyor", keptOf(count), () => {
        const sink = { postgres: { url, table: "orders", exactlyOnce } };
        return runNode(dir, specOf(input, sink), count);
      });
    const updates = COLUMNS.slice(1).map((name) => `${name} = excluded.${name}`).join();
    const suffix = `on conflict (id) do update set ${updates}`;
    const bento = bentoOf(input, { driver: "postgres", dsn: url, suffix });
    const copy = ["psql", url, "-c", `\\copy orders (${FIELDS.join()}) from '${input}' csv header`];
    return {
      runs: new Map([
        ...eachVersion((program) =>
          checked("conveyor", keptOf(count), () => runNode(dir, spec, count, program))
        ),
        ["conveyor, no key", inserts(false)],
        ["conveyor, exactlyOnce", inserts(true)],
        ...ifBento(checked("bento", keptOf(count), () => runBento(dir, bento))),
        ["psql \\copy", checked("psql", count, () => runCommand(copy))],
      ]),
      async [Symbol.asyncDispose]() {
        await client.end();
        await server[Symbol.asyncDispose]();
      },
    };
  },
};
