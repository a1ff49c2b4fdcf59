// What `copy --data-dir` does with the tables of a database.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { openTarget } from "./postgres_target.ts";
import { sqliteTarget } from "./sqlite_target.ts";

async function openShop(statements: string, ...flags: string[]) {
  const stack = new AsyncDisposableStack();
  const folder = stack.use(await jobFolder()).path;
  const { run, location } = stack.use(await openTarget());
  await run(statements);
  const loadTo = async (to: string, code: number, ...more: string[]) => {
    const ended = await copy(folder, [location, to, "--data-dir", "state", ...flags, ...more]);
    assert.equal(ended.code, code, ended.err);
    return ended;
  };
  return {
    folder,
    location,
    run,
    lake: sqliteTarget(join(folder, "lake.db")).run,
    loadTo,
    load: (code = 0, ...more: string[]) => loadTo("lake.db", code, ...more),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

const table = (name: string) =>
  `create table ${name} (id int primary key, v int, note text); insert into ${name} values (1, 1, 'a');`;

Deno.test("a table that fails stops no other, and catches up in the next run", async () => {
  await using shop = await openShop(
    `${["a", "b", "c"].map(table).join("")} create table d (x int)`,
    "--cursor",
    "v",
  );
  assert.match(
    (await shop.load(1, "--cursor", "typo")).err,
    /no table of this copy has the column typo/,
  );
  assert.match(
    (await shop.load(0, "--dry-run")).out,
    /^a: new, 1 row\n.*\n.*\nd: replaced, 0 rows\n/m,
  );
  assert.deepEqual(await Array.fromAsync(Deno.readDir(shop.folder), (it) => it.name), ["state"]);
  assert.match((await shop.load()).err, /table d is replaced, since it has no cursor/);
  await shop.lake("create trigger broken before insert on a begin delete from absent; end");
  await shop.run(["a", "b", "c"].map((it) => `insert into ${it} values (2, 2)`).join(";"));
  const holder = postgres(shop.location, { max: 1 });
  // The name makes it a transaction that no copy waits for.
  await holder.unsafe("set application_name = pg_dump; begin; lock table b");
  const { out } = await shop.load(1, "--timeout", "2s").finally(() => holder.end());
  assert.match(out, /^a: failed\nb: failed\nc: continued, 1 row\nd: replaced, 0 rows\n/);
  await shop.lake("drop trigger broken");
  const { loads } = JSON.parse((await shop.load(0, "-o", "json")).out);
  assert.deepEqual(loads[2], { name: "c", action: "unchanged", rows: 0, dead: 0 });
  assert.deepEqual(await shop.lake("select count(*) from a, b, c"), ["8"]);
});

Deno.test("all tables come from one snapshot", async () => {
  await using shop = await openShop(`${table("a")} ${table("b")}
    create function late() returns trigger language plpgsql as $$ begin update b set note = 'late', v = 2; return null; end $$;
    create table to_a (like a including all); create trigger late after insert on to_a execute function late()`);
  const flags = [
    "--table",
    "a",
    "--table",
    "b",
    "--cursor",
    "v",
    "--into",
    "to_${record.metadata.table}",
  ];
  await shop.loadTo(shop.location, 0, ...flags);
  assert.deepEqual(await shop.run("select b.note, to_b.note from b, to_b"), ["late,a"]);
});

Deno.test("a replay delivers the current row of each key, or a corrected one", async () => {
  await using shop = await openShop(
    `${table("t")} insert into t select n, n, 'bad' from generate_series(2, 5) n`,
    "--cursor",
    "v",
  );
  await shop.lake(`create table t (id int primary key, v int, note text);
    create trigger bad before insert on t when new.note = 'bad' begin select raise(abort, 'no'); end`);
  await shop.load(3);
  await shop.run("update t set note = 'tuesday', v = 6 where id = 2; delete from t where id = 3");
  await shop.load(3);
  const letters = await read(shop.folder, "state/rejects.jsonl");
  await Deno.writeTextFile(
    join(shop.folder, "state/rejects.jsonl"),
    letters.replace('4,"note":"bad"', '4,"note":"edited"'),
  );
  await shop.lake(`drop trigger bad; vacuum into '${shop.folder}/backup.db'`);
  assert.match((await shop.load(0, "--replay")).err, /0 dead letters left/);
  assert.deepEqual(await shop.lake("select id, note from t order by id"), [
    "1,a",
    "2,tuesday",
    "4,edited",
    "5,bad",
  ]);
  assert.equal(await read(shop.folder, "state/deleted.jsonl"), '{"id":3,"v":3,"note":"bad"}\n');
  await Deno.rename(join(shop.folder, "backup.db"), join(shop.folder, "lake.db"));
  await shop.load();
  assert.deepEqual(await shop.lake("select id from t order by id"), ["1", "2", "4", "5"]);
});

Deno.test("a second time in a cursor is refused, and a dropped column gets a note", async () => {
  await using shop = await openShop(
    `create table t (id int primary key, created timestamptz, updated timestamptz, old int); insert into t values (1, now(), now())`,
    ..."--table t --cursor created".split(" "),
  );
  assert.match((await shop.load(1, "--cursor", "updated")).err, /greatest\(created, updated\)/);
  await shop.load();
  await shop.run("alter table t drop column old");
  assert.match((await shop.load()).err, /table t no longer has the column "old"/);
});

Deno.test("a folder gets the new rows of each table, and fails for a row without a cursor", async () => {
  await using shop = await openShop(
    `${table("a")} create table b (x int); insert into b values (1)`,
    "--cursor",
    "v",
  );
  await shop.loadTo("out/*.csv", 0);
  await shop.run("insert into a values (2, 2, 'b'), (3, null, 'c'); update b set x = 2");
  assert.match(
    (await shop.loadTo("out/*.csv", 1)).err,
    /1 rows of table a with null in a cursor column/,
  );
  await shop.run("update a set v = 3 where id = 3");
  await shop.loadTo("out/*.csv", 0);
  assert.equal(await read(shop.folder, "out/a.csv"), "id,v,note\n1,1,a\n2,2,b\n3,3,c\n");
  assert.equal(await read(shop.folder, "out/b.csv"), "x\n2\n");
});

Deno.test("a role that may create no table keeps its list in the directory, until it may", async () => {
  const role = uniqueName();
  await using shop = await openShop(
    `create role ${role} login; create table t (id int); grant all on t to ${role}`,
  );
  const load = async (id: number) => {
    await Deno.writeTextFile(join(shop.folder, `${id}.csv`), `id\n${id}\n`);
    const to = shop.location.replace("//postgres@", `//${role}@`);
    return (await copy(shop.folder, ["*.csv", to, "--into", "t", "--data-dir", "state"])).err;
  };
  for (const id of [1, 2]) {
    assert.match(await load(id), /kept in state.*create table if not exists conveyor_loads/);
  }
  await shop.run(`grant create on schema public to ${role}`);
  assert.doesNotMatch(await load(3), /warning/);
  assert.deepEqual(await shop.run("select id from t order by id"), ["1", "2", "3"]);
  const files = await shop.run(
    "select name, row_count from conveyor_loads where kind = 'file' order by 1",
  );
  assert.deepEqual(files, ["1.csv,1", "2.csv,1", "3.csv,1"]);
});

Deno.test("a table that others refer to is updated, and one that was refilled is read again", async () => {
  await using shop = await openShop(
    `create table parent (p int primary key); insert into parent values (1); ${table("child")}`,
    "--cursor",
    "id",
  );
  await using target = await openTarget();
  await target.run(
    "create table parent (p int primary key); create table child (id int primary key, v int references parent)",
  );
  await shop.loadTo(target.location, 0, "--table", "parent", "--table", "child");
  await shop.run(
    `alter table child add foreign key (v) references parent; insert into parent values (2);
    truncate child; insert into child select n, 2 from generate_series(0, 2) n`,
  );
  assert.match(
    (await shop.loadTo(target.location, 0)).err,
    /table parent is read whole and keeps its deleted rows/,
  );
  assert.deepEqual(await target.run("select id, v from child order by id"), ["0,2", "1,2", "2,2"]);
});

Deno.test("a late row among many with the last time reaches a database, and fails a copy to a file", async () => {
  const insert = (first: number, last: number) =>
    `insert into t select n, '2026-03-01 10:00' from generate_series(${first}, ${last}) n`;
  for (const to of ["lake.db", "out.csv"]) {
    await using shop = await openShop(
      `create table t (id int primary key, at timestamp); ${insert(3, 300)}`,
      ..."--table t --cursor at".split(" "),
    );
    await shop.loadTo(to, 0);
    const unchanged = await shop.loadTo(to, 0);
    assert.match(unchanged.out, /copy: 0 accepted/);
    assert.doesNotMatch(unchanged.err, /warning/);
    await shop.run(insert(1, 2));
    const { err } = await shop.loadTo(to, to === "out.csv" ? 1 : 0);
    if (to === "out.csv") assert.match(err, /2 rows .* got the cursor 2026-03-01 10:00:00/);
    else assert.deepEqual(await shop.lake("select count(*) from t"), ["300"]);
  }
});

Deno.test("a query with a limit is refused, unless a subquery has it", async () => {
  await using shop = await openShop(table("t"), ..."--cursor v --key id --into t".split(" "));
  const load = async (query: string, code = 0) => (await shop.load(code, "--query", query)).err;
  assert.match(await load("select * from t order by v limit 1000", 1), /the query has a limit/);
  assert.doesNotMatch(await load("select id, v, (select 'a' limit 1) as note from t"), /limit/);
});

Deno.test("a restored directory reports the dead letters that it lacks", async () => {
  await using shop = await openShop(table("t"), "--cursor", "v");
  await shop.lake("create table t (id int primary key, v int, note text check (note <> 'bad'))");
  await shop.load();
  const backup = await read(shop.folder, "state/copy.json");
  await shop.run("insert into t values (2, 2, 'bad'), (3, 3, 'bad')");
  await shop.load(3);
  assert.doesNotMatch((await shop.load(3)).err, /lacks dead letters/);
  await Deno.writeTextFile(join(shop.folder, "state/copy.json"), backup);
  await Deno.remove(join(shop.folder, "state/rejects.jsonl"));
  assert.match((await shop.load(4)).err, /lacks dead letters of earlier runs: 2;/);
});

Deno.test("a column that changes its values after a migration of the source is refused", async () => {
  await using shop = await openShop(
    `create table t (id int primary key, a timestamp, b timestamptz, c char(3), d text);
     insert into t values (1, now(), now(), 'x', '9')`,
    "--cursor",
    "id",
  );
  await using target = await openTarget();
  const load = async (...flags: string[]) => (await shop.loadTo(target.location, 0, ...flags)).err;
  await load();
  const migration =
    "alter table t alter a type timestamptz, alter b type timestamp, alter c type text, " +
    "alter d type int using d::int";
  await shop.run(migration);
  assert.match(
    (await shop.loadTo(target.location, 1)).err,
    /"a" of table t has no time zone.*"b" of table t has a time zone.*"c" of table t pads/s,
  );
  await target.run(migration);
  assert.doesNotMatch(await load("--from-start"), /warning/);
  assert.deepEqual(
    await target.run("select t::text from t"),
    await shop.run("select t::text from t"),
  );
});

Deno.test("a late file overwrites no newer row, and a write ignores the isolation level of the database", async () => {
  await using shop = await openShop(
    `create table t (id int primary key, v text, level text default current_setting('transaction_isolation'));
     do $$ begin execute format('alter database %I set default_transaction_isolation = serializable', current_database()); end $$`,
  );
  const load = async (name: string) => {
    await Deno.writeTextFile(join(shop.folder, name), `id,v\n1,${name}\n`);
    const flags = "--into t --key id --data-dir state".split(" ");
    return (await copy(shop.folder, ["*.csv", shop.location, ...flags])).err;
  };
  for (const name of ["1.csv", "3.csv"]) assert.doesNotMatch(await load(name), /warning/);
  assert.match(await load("2.csv"), /2.csv has arrived after 3.csv/);
  assert.deepEqual(await shop.run("select v, level from t"), ["3.csv,read committed"]);
});

async function testLockedTarget(
  url: string,
  lock: () => Promise<unknown>,
  unlock: () => Promise<unknown>,
) {
  await using folder = await jobFolder();
  const shop = sqliteTarget(join(folder.path, "shop.db")).run;
  const load = (...flags: string[]) =>
    copy(folder.path, ["shop.db", url, "--cursor", "v", "--data-dir", "state", ...flags]);
  await shop("create table a (v int primary key); create table b (v int primary key)");
  await shop("insert into a values (1); insert into b values (1)");
  assert.equal((await load()).code, 0);
  await shop("insert into a values (2); insert into b values (2)");
  await lock();
  const { code, out, err } = await load("--timeout", "5s");
  assert.equal(code, 1);
  assert.match(out, /^a: failed\nb: continued, 1 row\n/, err);
  await unlock();
  assert.match((await load()).out, /^a: continued, 1 row\nb: no new rows\n/);
}

Deno.test("a locked table of the target fails alone, and catches up (PostgreSQL)", async () => {
  await using target = await openTarget();
  await testLockedTarget(
    target.location,
    () => target.run("begin; lock a"),
    () => target.run("commit"),
  );
});

testWithMysql("a locked table of the target fails alone, and catches up", async (_, server) => {
  await using session = await server.connect();
  await testLockedTarget(
    server.urlOf("test"),
    () => session.run("lock tables a write"),
    () => session.run("unlock tables"),
  );
});
