import { join } from "@std/path";
import pg from "pg";
import type { Program } from "../../../program.ts";
import { eachVersion } from "../../support/versions.ts";
import { writeCsv } from "../csv_to_sql.ts";
import { type Job, type Run, runNode } from "../job.ts";
import { runMeasured } from "./measure.ts";
import { KEYED_TABLE, psqlCopy, startDatabase } from "./postgres.ts";
import { conveyorCopy, sling } from "./programs.ts";
import { checked, postgresTarget } from "./targets.ts";

const PIPE = 'psql "$0" -c "copy orders to stdout" | psql "$1" -c "copy orders from stdin"';

export const tableJob: Job = {
  name: "table",
  title: "a PostgreSQL table to another database",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    await using stack = new AsyncDisposableStack();
    const { url, client } = stack.use(await startDatabase(["wal_level = logical"]));
    await client.query(KEYED_TABLE);
    await runMeasured(psqlCopy(url, "from", input));
    await client.query("vacuum freeze analyze orders");
    await client.query("create database target");
    const targetUrl = url.replace("/postgres?", "/target?");
    const target = stack.adopt(new pg.Client(targetUrl), (it) => it.end());
    await target.connect();
    const mirror = async (program: Program): Promise<Run> => {
      const sink = { url: targetUrl, table: "orders", create: true, deletes: true };
      const source = { postgres_changes: { url, tables: ["orders"] } };
      const run = await runNode(dir, { source, sink: { postgres: sink } }, count, program);
      await client.query("select pg_drop_replication_slot(slot_name) from pg_replication_slots");
      return run;
    };
    const runs = new Map([
      ...checked(postgresTarget(target), count, [
        ...conveyorCopy([url, targetUrl, "--table", "orders"]),
        ...eachVersion((program) => () => mirror(program))
          .map(([name, run]) => [`${name}, mirror on a node`, run] as const),
        ...sling(dir, { url, table: "public.orders" }, { url: targetUrl, table: "public.orders" }),
      ]),
      ...checked(postgresTarget(target, KEYED_TABLE), count, [
        ["psql | psql", () => runMeasured(["sh", "-c", PIPE, url, targetUrl])],
      ]),
    ]);
    const kept = stack.move();
    return { runs, [Symbol.asyncDispose]: () => kept.disposeAsync() };
  },
};
