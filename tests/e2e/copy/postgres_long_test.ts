import assert from "node:assert/strict";
import { copy, jobFolder, once, read, rows } from "../../support/jobs.ts";
import { until } from "../../support/until.ts";
import { testPlans } from "./plans.ts";
import { openTarget } from "./postgres_target.ts";
import { startReplacing, testReplace } from "./whole_writes.ts";

Deno.test("a job replaces the rows of a PostgreSQL table", async (t) => {
  await using target = await openTarget();
  await testReplace(t, target);
  await testPlans(t, target);

  await t.step(
    "an exported array loads again, and dates are not guessed",
    async () => {
      const csv = 'ids,days,span\n"[1,2]",,\n[3],{03/04/2026},\n[4],,"[03/04/2026,)"\n';
      await using folder = await jobFolder({ "nested.csv": csv });
      await target.run("create table nested (ids int[], days date[], span daterange)");
      const { code, err } = await copy(folder.path, ["nested.csv", target.location]);
      assert.deepEqual([code, await target.run("select ids::text from nested")], [3, ["{1,2}"]]);
      assert.match(err, /field "days": .* would be read month first/);
      assert.match(err, /field "span": .* would be read month first/);
      assert.doesNotMatch(err, /parse/);
    },
  );

  await t.step("a replay finds the table that the plan has found", async () => {
    await using folder = await jobFolder({ "Checked.csv": "id\n1\n2\n" });
    await target.run("create table checked (id int constraint small check (id < 2))");
    const args = ["Checked.csv", target.location, "--append", "--rejects", "rejects.jsonl"];
    assert.equal((await copy(folder.path, args)).code, 3);
    await target.run("alter table checked drop constraint small");
    assert.equal((await copy(folder.path, [...args, "--replay"])).code, 0);
    assert.deepEqual(await target.run("select id from checked order by 1"), ["1", "2"]);
  });

  await t.step("the printed manifest of one table runs with a data directory", async () => {
    await using folder = await jobFolder();
    await target.run(
      "create table printed (id serial primary key); insert into printed default values",
    );
    const args = [target.location, "to.db", "--table", "printed", "--key", "id", "--print"];
    await Deno.writeTextFile(`${folder.path}/job.yaml`, (await copy(folder.path, args)).out);
    assert.equal((await once(folder.path, ["--data-dir", "state"])).code, 0);
    assert.equal((await copy(folder.path, ["to.db", "-", "--table", "printed"])).out, rows(1, 1));
  });

  await t.step("the table behind a view keeps its foreign keys", async () => {
    await using folder = await jobFolder({ "behind.csv": "id\n9\n" });
    await target.run(`create table owners (id int primary key);
      create table base (id int references owners); create view behind as table base`);
    assert.equal((await copy(folder.path, ["behind.csv", target.location, "--replace"])).code, 3);
    assert.deepEqual(await target.run("table base"), []);
  });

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
    return err;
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
  await to.run(`alter table orders alter id add generated by default as identity;
    create function log() returns trigger language plpgsql as $$
      begin insert into "no.rows" values (1, 'x'); return null; end $$;
    create trigger log after insert on orders execute function log()`);
  assert.match(
    await run("env:SHOP", to.location, "--replace"),
    /triggers of table orders do not fire/,
  );
  assert.deepEqual(
    await to.run('select count(*) from orders union all select count(*) from "no.rows"'),
    ["1", "0"],
  );
  assert.deepEqual(await to.run("select nextval('orders_id_seq')"), ["9007199254740994"]);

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

Deno.test("the database does not guess what the types of a file have left open", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder({
    "t.csv": "day,at\n03/04/2026,2026-03-04T10:00:00+02:00\n",
  });
  await target.run("create table t (day date, at timestamp)");
  const refused = await copy(folder.path, ["t.csv", target.location]);
  assert.equal(refused.code, 1);
  assert.match(refused.err, /column "day" of table t is not text, .* set dateOrder/);
  await copy(folder.path, ["t.csv", target.location, "--read", "dateOrder=dmy"]);
  assert.deepEqual(await target.run("select t::text from t"), [
    '(2026-04-03,"2026-03-04 08:00:00")',
  ]);
});

Deno.test("advice about twelve tables does not hide that another one would lose rows", async () => {
  await using source = await openTarget();
  await using folder = await jobFolder();
  for (let i = 0; i < 12; i++) {
    await source.run(`create table t${i} (id int primary key, updated_at timestamptz not null)`);
  }
  // Only a large table needs an index, and its size is taken from the statistics.
  await source.run(
    `update pg_class set reltuples = 25000, relpages = 1000 where relname ~ '^t[0-9]+$';
    create table visits (id int generated always as identity (cache 20) primary key)`,
  );
  const flags =
    "--cursor updated_at --cursor visits=id --data-dir st --fail-on loss -o json --dry-run";
  const { code, out, err } = await copy(folder.path, [
    source.location,
    "t.db",
    ...flags.split(" "),
  ]);
  assert.equal(code, 1, err);
  assert.match(err, /^table visits: .* rows would not be read/m);
  assert.equal(err.match(/has no index/g)?.length, 10, err);
  assert.match(err, /^warning: and 2 more of index_missing; .*"help index_missing"/m);
  assert.deepEqual(JSON.parse(out).problems.map((it: { code: string }) => it.code), [
    "job_failed",
    ...Array(12).fill("index_missing"),
  ]);
});

Deno.test("the conversion that a dead letter names works for a file", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder({ "r.csv": "id,v,zip\n1,1.005,01067\n" });
  await target.run("create table r (id int, v numeric(5,2), zip int)");
  const args = ["r.csv", target.location];
  for (const flag of ["--convert r.v=round", "--type zip=int64"]) {
    const { code, err } = await copy(folder.path, args);
    assert.deepEqual([code, err.includes(`add ${flag}`)], [3, true], err);
    args.push(...flag.split(" "));
  }
  assert.equal((await copy(folder.path, args)).code, 0);
  assert.deepEqual(await target.run("table r"), ["1,1.01,1067"]);
});

Deno.test("a NaN rounds no other number of its column, and --type double does", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder({ "n.jsonl": '{"v":1234567890123.123456}\n{"v":NaN}\n' });
  assert.equal((await copy(folder.path, ["n.jsonl", target.location])).code, 0);
  assert.deepEqual(await target.run("table n"), ["1234567890123.123456", "NaN"]);
  const { out } = await copy(folder.path, ["n.jsonl", "-", "--type", "v=double"]);
  assert.equal(out, '{"v":1234567890123.1235}\n{"v":"NaN"}\n');
});

Deno.test("Parquet gets a long decimal with 38 digits, or else as a string", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder();
  const query = `select (n / 4.0)::numeric(65,2) as long,
    case n when 70000 then 1e40 else n / 4.0 end::numeric(65,2) as huge from generate_series(1, 70000) n`;
  assert.equal((await copy(folder.path, [target.location, "o.parquet", "--query", query])).code, 0);
  const plan = await copy(folder.path, ["o.parquet", "o.jsonl", "--dry-run"]);
  assert.match(plan.out, /long +decimal\(38,9\)[^]*huge +string/);
  const lines = (await copy(folder.path, ["o.parquet", "-"])).out.trim().split("\n");
  assert.match(lines[0] ?? "", /"long":0.250*,"huge":"0.25"/);
  assert.match(lines.at(-1) ?? "", /"huge":"10{40}.00"/);
});
