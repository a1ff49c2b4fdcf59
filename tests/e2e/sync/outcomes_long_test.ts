import assert from "node:assert/strict";
import postgres from "postgres";
import { copy } from "../../support/jobs.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { testLostCommits } from "./lost_commits.ts";
import { openPair, openPostgres } from "./pair.ts";

const openBoth = () => openPair(openPostgres, openPostgres);

Deno.test("the report of a job is what its commit did", (t) => testLostCommits(t, openPostgres));

Deno.test("a full server ends a sync after one timeout", async () => {
  await using pair = await openBoth();
  const names = ["a", "b", "c"];
  await pair.source.run(names.map((it) => `create table ${it} as select 1 as id`).join(";"));
  await pair.target.run(`create function fail() returns boolean language plpgsql as
    $$begin raise 'No space left on device' using errcode = '53100'; end$$;
    ${names.map((it) => `create table ${it} (id int check (fail()))`).join(";")}`);
  const { err } = await pair.sync(1, "--timeout", "1s");
  assert.equal(err.match(/is blocked for longer than --timeout.*No space left/g)?.length, 1, err);
});

Deno.test("a sync does not wait for the writer of an equal table", async () => {
  await using pair = await openBoth();
  await pair.source.run("create table a (id int primary key); create table b (id int primary key)");
  await pair.sync();
  await pair.source.run("insert into a values (1)");
  const sql = postgres(pair.target.location, { max: 1 });
  await using _ = { [Symbol.asyncDispose]: () => sql.end() };
  await sql.unsafe("begin; lock table b in share update exclusive mode; insert into b values (7)");
  assert.deepEqual((await pair.sync()).lines, [
    "a: 1 added, 0 changed, 0 deleted",
    "1 other table is equal",
  ]);
  await sql.unsafe("rollback");
});

Deno.test("the owner of the tables syncs rows that come before their parents", async () => {
  await using pair = await openBoth();
  const { source, target, folder } = pair;
  const role = uniqueName();
  const schema = `create table staff (id int primary key, boss int references staff);
    create table a (id int primary key, b int); create table b (id int primary key, a int references a);
    alter table a add foreign key (b) references b`;
  await source.run(
    `${schema}; insert into staff select n, nullif(20000, n) from generate_series(1, 20000) n;
    insert into a values (1, null); insert into b values (1, 1); update a set b = 1`,
  );
  await target.run(
    `create role ${role} login; grant all on schema public to ${role}; set role ${role}; ${schema}; reset role`,
  );
  const { code, err } = await copy(folder, [
    source.location,
    target.location.replace("//postgres@", `//${role}@`),
    "--sync",
  ]);
  assert.equal(code, 0, err);
  await pair.assertEqual(
    "table staff",
    "table a",
    "table b",
    "select conname, condeferrable from pg_constraint where contype = 'f'",
  );
});

Deno.test("a masked sync writes only the rows that differ", async () => {
  await using pair = await openBoth();
  const { source, target, folder } = pair;
  await source.run(`create table people (id int primary key, email text, city text);
    insert into people select n, n || '@example.com', 'Bern' from generate_series(1, 2500) n;
    create table towns as select 1 as id; alter table towns add primary key (id)`);
  const sync = async (secret = "the-first-secret-of-this-test") => {
    const args = [
      source.location,
      target.location,
      "--sync",
      "--mask",
      "people.email=hash",
      "--mask-secret",
      "env:MASK_SECRET",
    ];
    const { code, out, err } = await copy(folder, args, { env: { MASK_SECRET: secret } });
    assert.equal(code, 0, err);
    return out.split("\n")[0];
  };
  await sync();
  assert.equal(await sync(), "2 tables are equal");
  await source.run(
    "update people set email = 'new' where id = 2001; update people set city = 'Chur' where id = 2",
  );
  await target.run("update people set email = '3@example.com' where id = 3");
  assert.equal(await sync(), "people: 0 added, 3 changed, 0 deleted");
  assert.equal(
    await sync("the-second-secret-of-this-test"),
    "people: 0 added, 2500 changed, 0 deleted",
  );
  assert.deepEqual(
    await target.run("select count(*) from people where email !~ '^[0-9a-f]{64}$'"),
    ["0"],
  );
});
