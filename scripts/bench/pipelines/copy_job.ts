/** The jobs of the benchmark `copy`. */
import { join } from "@std/path";
import { asyncBufferFromFile, parquetMetadataAsync } from "hyparquet";
import pg from "pg";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { TestPostgres } from "../../../tests/support/postgres/start.ts";
import { PROGRAM } from "../../program.ts";
import { isInstalled, MissingTool, requireTools } from "../tools.ts";
import { FIELDS, writeCsv } from "./csv_to_sql.ts";
import { expectCount, type Job, type Run, runCommand, runNode, runSampled } from "./job.ts";

const TABLE = `create table orders (id bigint, status text, net numeric, customer text, email text,
  country text, at timestamptz, note text)`;
const KEYED_TABLE = TABLE.replace("id bigint", "$& primary key");
const TYPES = ["id=int64", "net=decimal(9,2)", "at=timestamp"].flatMap((it) => ["--type", it]);

type Database = AsyncDisposable & { readonly url: string; readonly client: pg.Client };

export const loadJob: Job = {
  name: "load",
  title: "CSV into a new PostgreSQL table",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    const database = await startDatabase();
    const { url, client } = database;
    const load = (name: string, table: string, command: readonly string[]) => async () => {
      await client.query(`drop table if exists orders; ${table}`);
      await client.query("checkpoint");
      const run = await runSampled(command);
      const { rows } = await client.query("select count(*) from orders");
      expectCount(name, Number(rows[0].count), count);
      return run;
    };
    const copy = [...PROGRAM.command, "copy", input, url];
    const undetected = [...copy, "--read", "detectTypes=false", ...TYPES];
    const pgloader = [
      ...["pgloader", "--quiet", "--root-dir", join(dir, "pgloader"), "--type", "csv"],
      ...["--field", FIELDS.join(), "--with", "skip header = 1"],
      ...["--with", "fields terminated by ','", input, `${url}&tablename=orders`],
    ];
    const runs = new Map<string, () => Promise<Run>>([
      ["conveyor", load("conveyor", "", copy)],
      ["conveyor, no detection", load("conveyor", "", undetected)],
      ["psql \\copy", load("psql", TABLE, psqlCopy(url, `from '${input}'`))],
    ]);
    if (isInstalled("pgloader")) runs.set("pgloader", load("pgloader", TABLE, pgloader));
    return { runs, [Symbol.asyncDispose]: database[Symbol.asyncDispose] };
  },
};

export const exportJob: Job = {
  name: "export",
  title: "a PostgreSQL table to Parquet",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    const database = await startDatabase();
    const { url, client } = database;
    await client.query(TABLE);
    await runSampled(psqlCopy(url, `from '${input}'`));
    await client.query("vacuum freeze orders");
    const output = join(dir, "orders.parquet");
    const ours = async (): Promise<Run> => {
      const args = ["copy", url, output, "--table", "orders", "--replace"];
      const run = await runSampled([...PROGRAM.command, ...args]);
      const { num_rows } = await parquetMetadataAsync(await asyncBufferFromFile(output));
      expectCount("conveyor", Number(num_rows), count);
      return run;
    };
    const toCsv = () => runSampled(psqlCopy(url, `to '${join(dir, "out.csv")}'`));
    const runs = new Map([["conveyor", ours], ["psql \\copy to CSV", toCsv]]);
    return { runs, [Symbol.asyncDispose]: database[Symbol.asyncDispose] };
  },
};

export const tableJob: Job = {
  name: "table",
  title: "a PostgreSQL table to another database",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    await using stack = new AsyncDisposableStack();
    const { url, client } = stack.use(await startDatabase(["wal_level = logical"]));
    await client.query(KEYED_TABLE);
    await runSampled(psqlCopy(url, `from '${input}'`));
    await client.query("vacuum freeze analyze orders");
    await client.query("create database target");
    const targetUrl = url.replace("/postgres?", "/target?");
    const target = stack.adopt(new pg.Client(targetUrl), (it) => it.end());
    await target.connect();
    const checked = (name: string, table: string, start: () => Promise<Run>) => async () => {
      await target.query(`drop table if exists orders, conveyor_tables; ${table}`);
      await target.query("checkpoint");
      const run = await start();
      const { rows } = await target.query("select count(*) from orders");
      expectCount(name, Number(rows[0].count), count);
      return run;
    };
    const copy = [...PROGRAM.command, "copy", url, targetUrl, "--table", "orders"];
    const mirror = async (): Promise<Run> => {
      const sink = { url: targetUrl, table: "orders", create: true, deletes: true };
      const source = { postgres_changes: { url, tables: ["orders"] } };
      const run = await runNode(dir, { source, sink: { postgres: sink } }, count);
      await client.query("select pg_drop_replication_slot(slot_name) from pg_replication_slots");
      return run;
    };
    const pipe = 'psql "$0" -c "copy orders to stdout" | psql "$1" -c "copy orders from stdin"';
    const piped = () => runCommand(["sh", "-c", pipe, url, targetUrl]);
    const runs = new Map([
      ["conveyor", checked("conveyor", "", () => runSampled(copy))],
      ["conveyor, mirror on a node", checked("conveyor", "", mirror)],
      ["psql | psql", checked("psql", KEYED_TABLE, piped)],
    ]);
    const kept = stack.move();
    return { runs, [Symbol.asyncDispose]: () => kept.disposeAsync() };
  },
};

function psqlCopy(url: string, direction: string): string[] {
  return ["psql", url, "-c", `\\copy orders ${direction} csv header`];
}

async function startDatabase(settings: readonly string[] = []): Promise<Database> {
  if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
  requireTools("psql");
  const server = await TestPostgres.start("server", { settings });
  const url = `${server.url}?sslmode=disable`;
  const client = new pg.Client(url);
  await client.connect();
  await client.query("alter system set fsync = on");
  await client.query("select pg_reload_conf()");
  const stop = () => client.end().then(() => server[Symbol.asyncDispose]());
  return { url, client, [Symbol.asyncDispose]: stop };
}
