import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { copy, once, printCopy, startCopy } from "../../support/jobs.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";
import { sqliteTarget } from "../copy/sqlite_target.ts";
import { testSync } from "./cases.ts";
import { openPair, openPostgres } from "./pair.ts";

const openBoth = () => openPair(openPostgres, openPostgres);

Deno.test("a sync between two PostgreSQL databases", (t) =>
  testSync(t, openPostgres, openPostgres));

Deno.test("large tables keep their equal rows, unless most have changed", async () => {
  await using pair = await openBoth();
  await pair.source.run(`
    create table i as select n as id, n as v from generate_series(1, 60000) n; alter table i add primary key (id);
    create table u as select md5(id::text)::uuid as id, v from i; alter table u add primary key (id)`);
  await pair.sync();
  const change = (where: string) =>
    pair.source.run(["i", "u"].map((it) => `update ${it} set v = v + 1 where ${where}`).join(";"));
  // The sample of the first rows must not decide alone.
  await change("v <= 300 or v = 55000");
  assert.deepEqual(
    (await pair.sync()).lines,
    ["i", "u"].map((it) => `${it}: 0 added, 301 changed, 0 deleted`),
  );
  const versions = "select count(*) from u group by xmin::text order by 1";
  assert.equal((await pair.target.run(versions)).at(-1) !== "60000", true);
  await change("true");
  assert.deepEqual((await pair.sync()).lines, [
    "i: replaced, 60000 rows",
    "u: replaced, 60000 rows",
  ]);
  await pair.assertEqual("select sum(v) from i", "select sum(v) from u");
});

Deno.test("roles without special rights: cascades, hidden rows and triggers lose nothing unnoticed", async () => {
  await using pair = await openBoth();
  const { source, target, folder } = pair;
  const role = uniqueName();
  // The two databases can share a server.
  const createRole =
    `do 'begin create role ${role} login; exception when duplicate_object then end'`;
  const schema = `create table users (id int primary key, name text);
    create table posts (id int primary key, author int references users on delete set null);
    create table logs (id int primary key, note text)`;
  await source.run(
    `${createRole}; ${schema}; grant select on users, posts, logs to ${role};
    insert into users values (1, 'a'), (2, 'b'), (3, 'c'); insert into posts values (1, 1);
    insert into logs select * from users`,
  );
  await target.run(
    `${createRole}; ${schema}; grant select, insert, delete on users, posts, logs to ${role}`,
  );
  const urls = [source, target].map((it) => it.location.replace("//postgres@", `//${role}@`));
  const sync = async (code: number) => {
    const ended = await copy(folder, [...urls, "--sync"]);
    assert.equal(ended.code, code, ended.err);
    return ended.err + ended.out;
  };
  await sync(0);
  await source.run(
    "update users set name = 'x' where id = 1; update logs set note = 'x' where id = 1",
  );
  await target.run(
    `create function shout() returns trigger language plpgsql as 'begin new.note = upper(new.note); return new; end';
    create trigger shout before insert on logs for each row execute function shout()`,
  );
  assert.match(
    await sync(1),
    /table logs: .*triggers of table logs would fire.*--write triggers=true/,
  );
  assert.deepEqual(await target.run("select note from logs where id = 1"), ["a"]);
  await pair.assertEqual("select * from users", "select * from posts");
  await source.run("update users set name = 'y' where id = 1");
  await target.run("alter table logs enable row level security");
  assert.match(await sync(1), /row level security can hide rows[^]*\nposts: replaced, 1 row\n/);
  assert.deepEqual(await target.run("select count(*) from logs"), ["3"]);
});

Deno.test("odd keys and types are equal, and what the target changes is reported", async () => {
  await using pair = await openBoth();
  const { source, target, sync } = pair;
  const schema =
    `create table parent (id int primary key, v int); create table child () inherits (parent);
    create table counts (n int); create table logs (id int primary key)`;
  await source.run(
    `${schema}; insert into parent values (1, 1); insert into child values (2, 2); insert into counts values (0);
    create table odd (k int[], j jsonb, m money, primary key (k, j)); insert into odd values ('{1,2}', '"1"', 5);
    create table wider (id int primary key, v numeric(9,2)); insert into wider values (1, 1.5);
    create table rounded (v numeric); insert into rounded values (1.23)`,
  );
  await target.run(`${schema}; create table wider (id int primary key, v numeric(12,4));
    create table rounded (v numeric(9,2))`);
  await sync();
  await source.run("update parent set v = 0 where id = 1; update odd set m = 6");
  assert.deepEqual((await sync()).lines, [
    "odd: replaced, 1 row",
    "parent: 0 added, 1 changed, 0 deleted",
    "5 other tables are equal",
  ]);
  assert.deepEqual(await target.run("select pg_typeof(m) from odd"), ["money"]);

  await source.run(
    `update rounded set v = 1.234; insert into logs values (1); update parent set v = 3;
    alter table wider add added int`,
  );
  await target.run(
    `create function count_up() returns trigger language plpgsql as 'begin update counts set n = n + 1; return new; end';
    create trigger count_up after insert on logs for each row execute function count_up();
    alter table logs enable always trigger count_up`,
  );
  assert.match((await sync(1)).err, /field "v": 1.234 would be rounded/);
  assert.deepEqual(await target.run("table rounded"), ["1.23"]);
  await source.run("update rounded set v = 1.24; insert into logs values (2)");
  await target.run("update counts set n = 0");
  const { err } = await sync(1);
  assert.deepEqual(err.match(/\w+(?=: the target has other rows)/g), ["counts"]);
  await pair.assertEqual("select * from parent");
});

Deno.test("a killed sync leaves the old rows, and one that has waited compares after the wait", async () => {
  await using pair = await openBoth();
  const { source, target, folder } = pair;
  await source.run(
    "create table a as select generate_series(1, 9) as id; alter table a add primary key (id); create table b as table a",
  );
  await pair.sync();
  await source.run("delete from a where id = 1; delete from b where id = 1");
  const sql = postgres(target.location, { max: 1 });
  await using _ = { [Symbol.asyncDispose]: () => sql.end() };
  const startBlocked = async (count = 1) => {
    const job = startCopy(folder, [source.location, target.location, "--sync"]);
    await job.close();
    const waiting =
      "select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";
    await until("the sync waits", async () => (await target.run(waiting))[count - 1]);
    return job;
  };
  await sql.unsafe("begin; select from b for key share");
  const killed = await startBlocked();
  killed.child.kill("SIGKILL");
  await killed.ended;
  await sql.unsafe("commit");
  assert.deepEqual(await target.run("select count(*) from a, b"), ["81"]);

  await sql.unsafe("begin; insert into a values (20)");
  const first = await startBlocked();
  const second = await startBlocked(2);
  await sql.unsafe("commit");
  const ended = await Promise.all([first.ended, second.ended]);
  assert.deepEqual(ended.map(({ code }) => code), [0, 0]);
  assert.ok(ended.some(({ out }) => out.startsWith("2 tables are equal")), ended[1].out);
  await pair.assertEqual("select * from a", "select * from b");
});

Deno.test("a named cursor keeps its table out of a sync, and a manifest with a step replaces", async () => {
  await using pair = await openBoth();
  const { source, target, folder, sync } = pair;
  await source.run(`create table events (id int primary key); insert into events values (1), (2);
    create table users (like events including all); insert into users table events`);
  const flags = ["--cursor", "events=id", "--data-dir", "state"];
  await sync(0, ...flags);
  await source.run("delete from events where id = 1; delete from users where id = 1");
  assert.deepEqual((await sync(0, ...flags)).lines, [
    "events: no new rows",
    "users: 0 added, 0 changed, 1 deleted",
  ]);
  assert.deepEqual(await target.run("select count(*) from events"), ["2"]);
  assert.match((await sync(2, "--cursor", "id", "--data-dir", "state")).err, /write TABLE=COLUMN/);

  await printCopy(
    folder,
    [source.location, target.location, "--sync"],
    'steps: [{ filter: "record.json.id != 2" }]',
  );
  assert.match((await once(folder)).out, /^events: replaced, 0 rows\nusers: replaced, 0 rows\n/);
  assert.deepEqual(await target.run("select * from events union all select * from users"), []);
});

Deno.test("SQLite and files are replaced, follow their source, and name what is stale", async () => {
  await using pair = await openBoth();
  const { source, folder } = pair;
  const lake = sqliteTarget(join(folder, "lake.db")).run;
  const sync = (...flags: string[]) =>
    Promise.all(["lake.db", "out/"].map(async (to) => {
      const { code, err } = await copy(folder, [source.location, to, "--sync", ...flags]);
      assert.equal(code, 0, err);
      return err;
    }));
  await source.run(
    "create table o (id int primary key, v text, old int); insert into o values (1, '9', 1), (2, '5', 1); create table gone (id int)",
  );
  await sync();
  await lake("create index by_v on o (v)");
  await source.run(`alter table o alter v type int using v::int + 1; alter table o drop old;
    alter table o rename id to o_id; delete from o where o_id = 2; drop table gone`);
  const [ofTable, ofFile] = await sync();
  assert.match(ofTable!, /fills gone in the target/);
  assert.match(ofFile!, /fills out\/gone.parquet in the target/);
  assert.deepEqual(await lake("select *, typeof(v) from o indexed by by_v"), ["10,1,integer"]);
  assert.equal((await copy(folder, ["out/o.parquet", "-"])).out, '{"o_id":1,"v":10}\n');
  assert.doesNotMatch((await sync("--table", "o")).join(), /stale/);
});

Deno.test("objects are replaced, and a stale one is named", async () => {
  await using pair = await openBoth();
  await using s3 = new MockS3();
  await pair.source.run("create table o (id int); insert into o values (1)");
  for (const key of ["o", "gone", "deeper/other"]) s3.put(`out/${key}.jsonl`, '{"id":0}\n');
  const args = [pair.source.location, "s3://lake/out/*.jsonl", "--sync"];
  const { err } = await copy(pair.folder, args, { env: { AWS_ENDPOINT_URL: s3.options.endpoint } });
  assert.match(err, /fills out\/gone.jsonl in the target/);
  assert.deepEqual(s3.lines("out/o"), ['{"id":1}']);
});

Deno.test("a cursor into files warns that an updated row arrives again", async () => {
  await using pair = await openBoth();
  const args = [pair.source.location, "out/", "--cursor", "v", "--data-dir", "state"];
  await pair.source.run(
    "create table o (id int primary key, v int not null); insert into o values (1, 1)",
  );
  assert.equal((await copy(pair.folder, args)).err, "");
  await pair.source.run("update o set v = 2");
  assert.match(
    (await copy(pair.folder, args)).err,
    /a row of table o that is updated arrives again.*--sync/,
  );
});
