import assert from "node:assert/strict";
import postgres from "postgres";
import { once, read as readFile, writeManifest } from "../../../tests/support/jobs.ts";
import { createDatabase, uniqueName } from "../../../tests/support/shared_servers.ts";
import { until } from "../../../tests/support/until.ts";
import { readInJob } from "../../databases/tables/fixtures_test.ts";
import { readAll, testContext } from "../../steps/fixtures_test.ts";
import { PermanentError } from "../../steps/step.ts";
import { POSTGRES_CHANGES } from "./changes_source.ts";
import { POSTGRES_SOURCE } from "./source.ts";

const MANY = 20_000;

Deno.test("whole reads of PostgreSQL", async (t) => {
  await using stack = new AsyncDisposableStack();
  const database = stack.use(await createDatabase());
  const sql = stack.adopt(postgres(database.url, { onnotice() {} }), (it) => it.end());
  const role = uniqueName();
  await sql.unsafe(`
    create role ${role} login;
    alter role ${role} set default_transaction_read_only = on;
    alter role ${role} set statement_timeout = 200;
    alter role ${role} set idle_in_transaction_session_timeout = 200;
    alter default privileges grant select on tables to ${role};
    alter default privileges grant usage on schemas to ${role};
    create table invoice (id int primary key, state text, total numeric(10, 2), at timestamptz);
    insert into invoice values (3, null, 9, now() + '1 year'), (1, 'b', 2, null), (2, 'a', 1, now());
    create table many as select i as id, repeat('ä', 100) as text from generate_series(1, ${MANY}) i`);
  const url = database.url.replace("postgres@", `${role}@`);
  const open = (options: object, meanwhile?: () => Promise<unknown>) =>
    readInJob(POSTGRES_SOURCE, { url, ...options }, meanwhile && { meanwhile });
  const read = async (options: object) => (await open(options)).payloads;
  const ids = async (options: object) => (await read(options)).map((it) => JSON.parse(it).id);
  const refuses = (options: object, message: RegExp) =>
    assert.rejects(open(options), (error) => {
      assert.match(String(error), message);
      return error instanceof PermanentError;
    });

  await t.step("a query needs no cursor, and keeps its order and its nulls with one", async () => {
    const query = "select state, sum(total) from invoice group by 1 order by 2 desc";
    const rows = [
      '{"state":null,"sum":9.00}',
      '{"state":"b","sum":2.00}',
      '{"state":"a","sum":1.00}',
    ];
    assert.deepEqual(await read({ query }), rows);
    assert.deepEqual(await read({ query, cursor: ["state"] }), rows);
  });

  await t.step("a cursor only orders the rows, also null and future ones", async () => {
    assert.deepEqual(await ids({ table: "invoice" }), [1, 2, 3]);
    assert.deepEqual(await ids({ table: "invoice", cursor: ["at"] }), [2, 3, 1]);
    assert.deepEqual(await ids({ query: "table invoice", cursor: ["at"] }), [2, 3, 1]);
    await refuses({ table: "invoice", cursor: ["ta"] }, /there is no column "ta"/);
  });

  await t.step("a column that the role may not read is refused before any record", async () => {
    await sql.unsafe(`create table staff (id int, wage int); revoke all on staff from ${role};
      grant select (id) on staff to ${role}`);
    await refuses(
      { tables: ["invoice", "staff"] },
      /^\w+: the role may not read wage of table public.staff/,
    );
    await sql`drop table staff`;
  });

  await t.step("queries work as users write them", async () => {
    for (
      const query of [
        "-- a;\nselect ';' as a; -- b",
        "with x as (select $q$;$q$ as a) /* ; /* ; */ */ select * from x order by 1 limit 1;;",
        String.raw`select right(E'\';', 1) as "a"`,
      ]
    ) assert.deepEqual(await read({ query }), ['{"a":";"}']);
    assert.deepEqual(await read({ query: "values (1), (2)" }), ['{"column1":1}', '{"column1":2}']);
  });

  await t.step("a query that writes or fails is refused", async () => {
    const asOwner = (query: string) => ({ url: database.url, query });
    await sql.unsafe(`create function wipe() returns int language sql as
      'delete from invoice returning id'`);
    await refuses(asOwner("select 1; delete from invoice"), /several statements/);
    await refuses(asOwner("with d as (delete from invoice returning id) table d"), /only read/);
    await refuses(asOwner("select wipe()"), /read-only transaction/);
    await refuses({ query: "select 'a'::int" }, /invalid input syntax/);
    await refuses({ query: "select 1 / (id - 2) from invoice" }, /division by zero/);
    assert.equal((await read({ table: "invoice" })).length, 3);
  });

  await t.step("repeated names are numbered, also by polling", async () => {
    const query = "select id, state as name, 'x' as name from invoice where id = 1";
    const rows = ['{"id":1,"name":"b","name_2":"x"}'];
    assert.deepEqual(await read({ query }), rows);
    const polled = { url: database.url, query, cursor: ["id"] };
    assert.deepEqual(await readAll(POSTGRES_SOURCE, polled, testContext()), rows);
  });

  await t.step("a query runs once, beside an open transaction", async () => {
    const other = await sql.reserve();
    await other.unsafe("begin; insert into invoice values (4)");
    const query = "select row_number() over (order by id) as n, * from many";
    const { payloads } = await open(
      { query, cursor: ["n"] },
      () => sql.unsafe("delete from many where id <= 10"),
    );
    await other.unsafe("rollback");
    other.release();
    assert.equal(new Set(payloads.map((it) => JSON.parse(it).id)).size, MANY);
  });

  const reader = `from pg_stat_activity where usename = '${role}'`;

  await t.step("a slow sink outlasts the timeouts of the role", async () => {
    const isOld = `select ${reader} and state_change < now() - interval '400 ms'`;
    const outlast = () => until("a timeout", async () => (await sql.unsafe(isOld))[0]);
    const { payloads } = await open({ tables: ["invoice", "many"] }, outlast);
    assert.equal(payloads.length, 3 + MANY - 10);
  });

  await t.step("a broken connection is not retried after the first record", async () => {
    const cut = () => sql.unsafe(`select pg_terminate_backend(pid) ${reader}`);
    await assert.rejects(
      open({ query: "select * from many, generate_series(1, 20)" }, cut),
      (error) => {
        assert.match(String(error), /reading the query failed after \d+ rows/);
        return error instanceof PermanentError;
      },
    );
  });

  await t.step("values and types are those of a mirror, which needs only select too", async () => {
    await sql.unsafe(`
      create type mood as enum ('ok');
      create table types (id bigint primary key, n numeric(20, 2), j json, t timestamp(3), b bytea,
        l int[], m mood, f float4);
      insert into types values
        (9007199254740993, 1.1, e'{"ä":\\n1}', '2026-01-02 03:04', '\\x00ff', '[0:1]={1,2}', 'ok', 'NaN')`);
    const mirror = await readInJob(POSTGRES_CHANGES, { url, tables: ["types"] });
    const whole = await open({ table: "types" });
    assert.deepEqual(whole.payloads, mirror.payloads);
    assert.deepEqual(await read({ query: "table types" }), mirror.payloads);
    assert.deepEqual(whole.records[0]?.shape, { ...mirror.records[0]?.shape, table: undefined });
    assert.deepEqual(
      whole.records[0]?.metadata,
      new Map([["schema", "public"], ["table", "types"]]),
    );
  });

  await t.step("tables come from one snapshot, parents first, each row once", async () => {
    await sql.unsafe(`
      create schema s;
      create table s.z (id int primary key, twice int generated always as (2 * id) stored);
      create table s.a (id int references s.z);
      create table s.empty (id int);
      create table s.conveyor_progress (id int);
      create table s.base (id int primary key);
      create table s.heir () inherits (s.base);
      create table s.parted (id int) partition by list (id);
      create table s.part partition of s.parted default;
      insert into s.z values (1); insert into s.a values (1); insert into s.base values (2);
      insert into s.heir values (3); insert into s.parted values (4);
      create view s.v as table s.a;
      create materialized view s.m as table s.a`);
    const change = () => sql.unsafe("insert into s.parted values (5)");
    const { names, payloads } = await open({ tables: ["s.*"] }, change);
    assert.deepEqual(names, ["s.z", "s.a", "s.base", "s.empty", "s.heir", "s.parted"]);
    assert.equal(payloads.join(""), '{"id":1,"twice":2}{"id":1}{"id":2}{"id":3}{"id":4}');
    assert.deepEqual(await ids({ tables: ["s.v", "s.m", "s.part", "s.parted"] }), [1, 1, 4, 5]);
    assert.deepEqual(await ids({ table: "s.base" }), [2, 3]);
    assert.deepEqual(await ids({ tables: ["s.base"] }), [2, 3]);
    assert.deepEqual(await ids({ tables: ["s.base"], exclude: ["heir"] }), [2]);
    await refuses({ tables: ["s.a", "x*"] }, /no table matches x\*/);
    await sql.unsafe("refresh materialized view s.m with no data");
    await refuses({ table: "s.m" }, /has not been populated/);
    await refuses({ tables: ["s.a", "x"] }, /there is no table x/);
  });

  await t.step("rows that the role cannot see are reported", async () => {
    await sql.unsafe(`alter table s.a enable row level security; revoke all on s.z from ${role}`);
    await refuses({ tables: ["s.a"] }, /row level security hides rows of table s.a/);
    await refuses({ table: "s.a" }, /hides rows of table s.a.* visible rows with a query/);
    await refuses({ tables: ["s.*"], exclude: ["a"] }, /may not read table s.z/);
    await refuses({ query: "table s.z" }, /permission denied/);
    const { warnings } = await open({ query: "table s.a" });
    assert.match(warnings.join(), /row level security applies to the query/);
  });

  await t.step("with a data directory, a job that leaves rows out fails", async () => {
    const folder = stack.adopt(
      await Deno.makeTempDir(),
      (it) => Deno.remove(it, { recursive: true }),
    );
    const run = async (source: string, args: readonly string[]) => {
      await writeManifest(
        folder,
        `source: { postgres: { url: "${url}", ${source} } }, sink: { file: o.jsonl }`,
      );
      return await once(folder, args);
    };
    const query = "query: select id from invoice order by 1 desc";
    assert.equal((await run(query, [])).code, 0);
    assert.equal(await readFile(folder, "o.jsonl"), '{"id":3}\n{"id":2}\n{"id":1}\n');
    const refused = await run(query, ["--data-dir", "a"]);
    assert.equal(refused.code, 1);
    assert.match(refused.err, /without --data-dir can read a query without `cursor`/);
    await Deno.remove(`${folder}/o.jsonl`);
    const partial = await run("table: invoice, cursor: [state]", ["--data-dir", "b"]);
    assert.equal(partial.code, 1);
    assert.match(partial.err, /1 rows of table invoice with null in a cursor column/);
  });
});
