import assert from "node:assert/strict";
import postgres from "postgres";
import { copy, jobFolder, read, rows } from "../../support/jobs.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";
import { startReplacing, type Target, testReplace } from "./whole_writes.ts";

async function openTarget(): Promise<Target & AsyncDisposable> {
  const database = await createDatabase();
  const sql = postgres(database.url, { max: 1, onnotice() {} });
  const run = async (statements: string) => (await sql.unsafe(statements).values()).map(String);
  return {
    location: database.url,
    sink: ["postgres", `url: "${database.url}"`],
    run,
    tables: () => run("select tablename from pg_tables where schemaname = 'public' order by 1"),
    [Symbol.asyncDispose]: () => sql.end().then(() => database[Symbol.asyncDispose]()),
  };
}

Deno.test("a job replaces the rows of a PostgreSQL table", async (t) => {
  await using target = await openTarget();
  await testReplace(t, target);

  await t.step("a commit without an answer is repeated, with a warning", async () => {
    await using folder = await jobFolder({ "doubt.csv": "id\n1\n2\n" });
    await target.run(`create table doubt (id int); create sequence commits;
      create function cut() returns trigger language plpgsql as $$ begin
        if nextval('commits') = 1 then perform pg_terminate_backend(pg_backend_pid()), pg_sleep(9); end if;
        return null;
      end $$;
      create constraint trigger cut after insert on doubt initially deferred for each row execute function cut()`);
    const { code, err } = await copy(folder.path, ["doubt.csv", target.location]);
    assert.equal(code, 0, err);
    assert.match(err, /a commit got no answer, so 2 rows can be written twice/);
  });

  await t.step("a lost connection fails the job, whose first rows are gone with it", async () => {
    await using folder = await jobFolder();
    await target.run("create table cut (id int); insert into cut values (100)");
    const job = await startReplacing(folder.path, target, "cut");
    await until(
      "the job is ended",
      async () =>
        (await target.run(`select pg_terminate_backend(pid) from pg_stat_activity
        where datname = current_database() and state = 'idle in transaction' and query = 'release part'`))[
          0
        ],
    );
    await job.write(rows(4, 5));
    await job.close();
    const { code, err } = await job.ended;
    assert.equal(code, 1);
    assert.match(err, /has ended the transaction of replace/);
    assert.deepEqual(await target.run("select id from cut"), ["100"]);
  });
});

Deno.test("copy takes a database through SQLite and a folder, with types and keys", async () => {
  await using from = await openTarget();
  await using to = await openTarget();
  await using folder = await jobFolder();
  await from.run(`
    create table orders (id bigint primary key, total numeric(10,2), day date, "Note?" text);
    insert into orders values (9007199254740993, 12.30, '2026-03-04', null), (2, null, null, '');
    create table "no.rows" (a int, b text, primary key (b, a))`);
  const run = async (...args: string[]) => {
    const { code, err } = await copy(folder.path, args, { env: { SHOP: from.location } });
    assert.equal(code, 0, err);
  };
  await run("env:SHOP", to.location);
  const columns =
    `select table_name, column_name, data_type, numeric_scale from information_schema.columns
    where table_schema = 'public' order by 1, ordinal_position`;
  const keys =
    "select pg_get_constraintdef(oid) from pg_constraint where conrelid > 16383 order by 1";
  for (const select of [columns, keys, "select orders::text from orders order by id"]) {
    assert.deepEqual(await to.run(select), await from.run(select));
  }
  await from.run("delete from orders where id = 2");
  await run("env:SHOP", to.location, "--replace");
  assert.deepEqual(await to.run("select count(*) from orders"), ["1"]);

  await run("env:SHOP", "shop.db");
  await run("shop.db", "out/*.csv");
  assert.equal(await read(folder.path, "out/no.rows.csv"), "a,b\n");
  assert.match(
    await read(folder.path, "out/orders.csv"),
    /\n9007199254740993,12\.30?,2026-03-04,\n$/,
  );

  await from.run("create schema old; create table old.orders (id int)");
  const twice = await copy(folder.path, [from.location, "twice/"]);
  assert.equal(twice.code, 1);
  assert.match(twice.err, /old\.orders.* would both be written to twice\/orders\.parquet/);
});
