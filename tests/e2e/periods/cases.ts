// What a period and `replaceWhere` must do in every database. The database's own client judges.

import assert from "node:assert/strict";
import { copy, jobFolder, once, writeJob } from "../../support/jobs.ts";

export type Database = {
  /** The name of its steps, and the options that reach it. */
  readonly step: string;
  readonly options: string;
  /** For `copy`. */
  readonly url: string;
  /** Returns the rows of the last statement, their values joined by commas. */
  readonly run: (statements: string) => Promise<string[]>;
  readonly instantType: string;
  readonly localType: string;
  readonly serialKey: string;
  /** Returns the literal of a time in UTC, for a column of `instantType`. */
  readonly instant: (utc: string) => string;
};

type Case = (database: Database) => Promise<void>;

const IN_PERIOD = "paid >= :start and paid < :end";
/** In Berlin, this period starts and ends at 00:00 UTC. The hour after its end is repeated. */
const DAY = ["--from", "2025-10-25", "--to", "2025-10-26"];
const BERLIN = 'schedule: { cron: "0 2 * * *", timeZone: Europe/Berlin }';

function stepOf({ step, options }: Database, own: string): string {
  return `{ ${step}: { ${options}, ${own} } }`;
}

function sourceOf(database: Database, table: string): string {
  return stepOf(database, `query: "select * from ${table} where ${IN_PERIOD} -- :start"`);
}

function sinkOf(database: Database, table: string, own = "create: true"): string {
  return stepOf(database, `table: ${table}, replaceWhere: "${IN_PERIOD}", ${own}`);
}

async function runJob(
  source: string,
  sink: string,
  args: readonly string[] = DAY,
  input = "",
): ReturnType<typeof once> {
  await using folder = await jobFolder({ "in.csv": input });
  await writeJob(folder.path, `${BERLIN}, source: ${source}, sink: ${sink}`);
  return await once(folder.path, args);
}

async function expectSuccess(running: ReturnType<typeof once>): Promise<string> {
  const { code, out, err } = await running;
  assert.deepEqual(code, 0, err);
  return out;
}

function idsOf({ run }: Database, table: string): Promise<string[]> {
  return run(`select id from ${table} order by id`);
}

function csvOf(rows: readonly string[]): string {
  return ["id,paid", ...rows, ""].join("\n");
}

const CSV = "{ file: { path: in.csv, detectTypes: true } }";

/** `values` are just before the start, at the start, just before the end, at the end, and after it. */
async function expectEdges(
  database: Database,
  name: string,
  type: string,
  values: readonly string[],
): Promise<void> {
  const rows = values.map((it, i) => `(${i + 1}, ${it})`);
  await database.run(`create table ${name} (id int, paid ${type} null);
    create table ${name}_copy (id int, paid ${type} null);
    insert into ${name} values ${rows}; insert into ${name}_copy select id + 10, paid from ${name}`);
  await expectSuccess(runJob(sourceOf(database, name), sinkOf(database, `${name}_copy`)));
  assert.deepEqual(await idsOf(database, `${name}_copy`), ["2", "3", "11", "14", "15"]);
  const backfill = ["--from", "2025-10-24", "--to", "2025-10-27"];
  for (const args of [backfill, DAY]) {
    await expectSuccess(runJob(sourceOf(database, name), sinkOf(database, `${name}_new`), args));
    assert.deepEqual(await idsOf(database, `${name}_new`), ["1", "2", "3", "4", "5"]);
  }
}

export const CASES = {
  "a period compares with instants, also in a repeated hour": (database) =>
    expectEdges(
      database,
      "instants",
      database.instantType,
      [
        "2025-10-24 23:59:59.9999",
        "2025-10-25 00:00:00",
        "2025-10-25 23:59:59.9999",
        "2025-10-26 00:00:00",
        "2025-10-26 01:00:00",
      ].map(database.instant),
    ),

  "a period compares with local times": (database) =>
    expectEdges(database, "locals", database.localType, [
      "'2025-10-25 01:59:59.9999'",
      "'2025-10-25 02:00:00'",
      "'2025-10-26 01:59:59.9999'",
      "'2025-10-26 02:00:00'",
      "'2025-10-26 03:00:00'",
    ]),

  "a period compares with dates by its local dates": (database) =>
    expectEdges(
      database,
      "dates",
      "date",
      [24, 25, 25, 26, 26].map((day) => `'2025-10-${day}'`),
    ),

  "a row outside the condition is a dead letter, and the old rows stay": async (database) => {
    await database.run(`create table strays (id int, paid ${database.localType} null);
      insert into strays values (0, '2025-10-25 12:00:00')`);
    const rows = Array.from({ length: 3_000 }, (_, i) => `${i + 1},2025-10-25 10:00:00`)
      .with(1_500, "1501,2025-10-27 10:00:00").with(2_900, "2901,");
    const { code, out, err } = await runJob(CSV, sinkOf(database, "strays"), DAY, csvOf(rows));
    assert.deepEqual(code, 3, err);
    assert.ok(err.includes("in.csv:1502: job/"), err);
    assert.ok(err.includes("does not match replaceWhere"), err);
    assert.ok(out.includes(" 2 dead"), out);
    assert.deepEqual(await idsOf(database, "strays"), ["0"]);
  },

  "a period without rows is emptied, and a dry run counts its rows": async (database) => {
    await database.run(
      `create table none (id int, paid date); create table stale (id int, paid date);
      insert into stale values (1, '2025-10-24'), (2, '2025-10-25'), (3, '2025-10-25'), (4, null)`,
    );
    const steps = [sourceOf(database, "none"), sinkOf(database, "stale")] as const;
    const plan = await expectSuccess(runJob(...steps, [...DAY, "--dry-run"]));
    assert.ok(plan.includes("replace stale, which deletes 2 rows"), plan);
    assert.deepEqual(await idsOf(database, "stale"), ["1", "2", "3", "4"]);
    await expectSuccess(runJob(...steps));
    assert.deepEqual(await idsOf(database, "stale"), ["1", "4"]);
  },

  "a key moves a row into the period, but not out of it": async (database) => {
    await database.run(
      `create table moved (id int primary key, paid date, note int default 0 not null);
      insert into moved (id, paid) values (1, '2025-10-20'), (2, '2025-10-20'), (3, '2025-10-25')`,
    );
    const sink = sinkOf(database, "moved", "key: id");
    await expectSuccess(runJob(CSV, sink, DAY, csvOf(["1,2025-10-25", "4,2025-10-25"])));
    const select = "select id from moved where paid = '2025-10-25' order by id";
    assert.deepEqual(await database.run(select), ["1", "4"]);
    assert.deepEqual((await runJob(CSV, sink, DAY, csvOf(["2,2025-10-21"]))).code, 3);
    assert.deepEqual(await idsOf(database, "moved"), ["1", "2", "4"]);
  },

  "new rows get ids beside those that stay": async (database) => {
    await database.run(`create table serials (number ${database.serialKey}, id int, paid date);
      insert into serials (id, paid) values (1, '2025-10-20'), (2, '2025-10-25')`);
    await expectSuccess(runJob(CSV, sinkOf(database, "serials"), DAY, csvOf(["3,2025-10-25"])));
    assert.deepEqual(await idsOf(database, "serials"), ["1", "3"]);
  },

  "a wrong condition fails the job, and creates no table": async (database) => {
    await database.run("create table other (id int, day date)");
    for (const table of ["other", "missing"]) {
      const sink = stepOf(database, `table: ${table}, create: true, replaceWhere: "nothing > 1"`);
      const { code, err } = await runJob(CSV, sink, [], csvOf(["1,2025-10-25"]));
      assert.deepEqual(code, 1, err);
      assert.ok(err.includes(`replaceWhere does not fit table ${table}`), err);
    }
    await database.run("create table missing (id int)");
  },

  "copy replaces the rows of a condition, and adds a column": async (database) => {
    await database.run(`create table regions (id int, region varchar(9));
      insert into regions values (1, 'north'), (2, 'south')`);
    await using folder = await jobFolder({ "regions.csv": "id,region,size\n3,north,7\n" });
    const args = ["regions.csv", database.url, "--write", "replaceWhere=regions.region = 'north'"];
    await expectSuccess(copy(folder.path, args));
    assert.deepEqual(await database.run("select id, size from regions order by id"), ["2,", "3,7"]);
  },
} satisfies Record<string, Case>;

/** PostgreSQL writes such a table with an update and an insert in one statement. */
export async function expectDeferrableKey(database: Database): Promise<void> {
  await database.run(`create table deferred (id int primary key deferrable, paid date);
    insert into deferred values (1, '2025-10-20'), (2, '2025-10-20')`);
  const sink = sinkOf(database, "deferred", "key: id");
  const strays = await runJob(CSV, sink, DAY, csvOf(["1,2025-10-21", "3,2025-10-25", "4,"]));
  assert.match(strays.out, / 2 dead/);
  await expectSuccess(runJob(CSV, sink, DAY, csvOf(["1,2025-10-25", "3,2025-10-25"])));
  const select = "select id from deferred where paid = '2025-10-25' order by id";
  assert.deepEqual(await database.run(select), ["1", "3"]);
}

export async function runCases(t: Deno.TestContext, database: Database): Promise<void> {
  for (const [name, run] of Object.entries(CASES)) await t.step(name, () => run(database));
}
