import assert from "node:assert/strict";
import { MYSQL_CHANGES } from "../../../lib/connectors/mysql/changes_source.ts";
import { MYSQL_SOURCE } from "../../../lib/connectors/mysql/source.ts";
import { readInJob } from "../../../lib/databases/tables/fixtures_test.ts";
import { readAll, testContext } from "../../../lib/steps/fixtures_test.ts";
import { PermanentError } from "../../../lib/steps/mod.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { createHardRow, hardValues } from "./values.ts";

export async function testWholeReads(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database whole; create user reader; grant select on whole.* to reader");
  const run = (statements: string) => server.run(statements, "whole");
  await run(
    `create table invoice (id int primary key, state text, total decimal(10, 2), at datetime);
    insert into invoice values (3, null, 9, '2999-01-01'), (1, 'b', 2, now()), (2, 'a', 1, null)`,
  );
  const url = server.urlOf("whole", "reader");
  const open = (options: object, meanwhile?: () => Promise<unknown>) =>
    readInJob(MYSQL_SOURCE, { url, ...options }, meanwhile && { meanwhile });
  const read = async (options: object) => (await open(options)).payloads;
  const ids = async (options: object) => (await read(options)).map((it) => JSON.parse(it).id);
  const refuses = (result: Promise<unknown>, message: RegExp) =>
    assert.rejects(result, (error) => {
      assert.match(String(error), message);
      return error instanceof PermanentError;
    });

  await t.step("values are those of a mirror, which needs only select too", async () => {
    const rows = [(await createHardRow(run, "hard", hardValues(server.flavor)))(0)];
    const mirror = await readInJob(MYSQL_CHANGES, { url, tables: ["hard"] });
    const whole = await open({ table: "hard" });
    assert.deepEqual([whole.payloads, mirror.payloads], [rows, rows]);
    assert.deepEqual(whole.records[0]?.shape, { ...mirror.records[0]?.shape, table: undefined });
    assert.deepEqual(await read({ query: "select * from hard" }), rows);
  });

  await t.step("a query keeps its order, and a cursor loses no row", async () => {
    await using other = await server.connect("whole");
    await other.run("begin; insert into invoice (id) values (4)");
    const query =
      "with x as (select * from invoice) # ;\nselect * from x order by total desc; -- ;";
    assert.deepEqual(await ids({ query }), [3, 1, 2]);
    assert.deepEqual(await ids({ query, cursor: ["state"] }), [3, 1, 2]);
    assert.deepEqual(await ids({ query: "select * from invoice", cursor: ["at"] }), [2, 1, 3]);
    assert.deepEqual(await ids({ table: "invoice", cursor: ["AT"] }), [2, 1, 3]);
    const values = `values ${server.flavor === "MySQL" ? "row" : ""}(1)`;
    assert.equal((await read({ query: values })).length, 1);
    const none = await open({ query: "select id from invoice where false" });
    assert.deepEqual(none.declared[0]?.shape.fields.map(({ name }) => name), ["id"]);
  });

  await t.step("repeated names are numbered, and refused by polling", async () => {
    const query = String.raw`select 1 a, '\';' a`;
    assert.deepEqual(await read({ query }), [`{"a":1,"a_2":"';"}`]);
    const polled = readAll(MYSQL_SOURCE, { url, query, cursor: ["a"] }, testContext());
    await refuses(polled, /Duplicate column name 'a' in the query/);
  });

  await t.step("a query that writes is refused", async () => {
    await run(`create function wipe() returns int deterministic
      begin delete from invoice; return 1; end`);
    const asRoot = (query: string) => open({ url: server.urlOf("whole"), query });
    await refuses(asRoot("select 1; delete from invoice"), /several statements/);
    await refuses(asRoot("drop table invoice"), /must only read/);
    await refuses(asRoot("select 1 /*! into @a */"), /must only read/);
    await refuses(asRoot("select wipe()"), /READ ONLY transaction/);
    assert.equal((await read({ table: "invoice" })).length, 3);
  });

  await t.step("tables come from one snapshot, parents first", async () => {
    await run(`create table t_z (id int primary key, twice int as (2 * id) virtual);
      create table t_a (id int, foreign key (id) references t_z (id));
      create table t_empty (id int);
      create view t_view as select * from t_a;
      insert into t_z (id) values (1); insert into t_a values (1)`);
    const { names, payloads } = await open({ tables: ["t_*"] }, () => run("delete from t_a"));
    assert.deepEqual(names, ["whole.t_z", "whole.t_a", "whole.t_empty"]);
    assert.deepEqual(payloads, ['{"id":1,"twice":2}', '{"id":1}']);
    await run("insert into t_a values (1)");
    assert.deepEqual(await read({ table: "t_view" }), ['{"id":1}']);
    await refuses(open({ tables: ["t_a", "x*"] }), /no table matches x\*/);
    await refuses(open({ table: "x" }), /there is no table x$/);
    await refuses(open({ table: "t_*" }), /there is no table t_\*$/);
    await refuses(open({ table: "mysql.db" }), /may not read table mysql.db/);
  });

  await t.step("an excluded column needs no privilege", async () => {
    await run(
      "create user narrow; grant select (id, state) on invoice to narrow; grant process on *.* to narrow",
    );
    const options = {
      url: server.urlOf("whole", "narrow"),
      table: "invoice",
      excludeColumns: ["invoice.total", "*.at"],
    };
    const first = '{"id":1,"state":"b"}';
    assert.equal((await read({ ...options, url }))[0], first);
    assert.equal((await read(options))[0], first);
    assert.equal((await readAll(MYSQL_SOURCE, options, testContext()))[0], first);
    await refuses(open({ ...options, table: "hard" }), /may not read table whole.hard/);
  });

  await t.step("the server waits for a slow sink", async () => {
    const query = "select least(@@wait_timeout, @@net_write_timeout) > 86400 as waits";
    assert.deepEqual(await read({ query }), ['{"waits":1}']);
  });

  await t.step("a broken connection is not retried after the first record", async () => {
    const tables = Array.from({ length: 10 }, (_, i) => `invoice t${i}`);
    const cut = async (): Promise<void> => {
      const sessions = "select id from information_schema.processlist where user = 'reader'";
      for (const id of await run(sessions)) await run(`kill ${id}`).catch(() => {});
    };
    const result = open({ query: `select repeat('x', 1000) from ${tables}` }, cut);
    await refuses(result, /reading the query failed after \d+ rows/);
  });
}
