// Own tables between two PostgreSQL databases, where `verify` usually compares checksums.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { runProgram } from "../../support/nodes.ts";
import type { Cases } from "../mirror/cases.ts";
import { assertEqual, plant, waitFor } from "./cases.ts";

const BILLING = "create schema billing; create table billing.invoices (id int primary key)";

/** The cases that run in CI. */
export const SHORT_CONVERSION_CASES: Cases = {
  async "converted and generated columns are read back"(m) {
    await m.from(`create table t (id int primary key, took bigint, title bytea, data text,
        twice int generated always as (id * 2) stored);
      insert into t values (1, 90, 'Main_Page', '{"a": 1}'), (2, 0, '', 'null'), (3, 1, 'x', 'no JSON')`);
    await m.to(`create table t (id int primary key, took interval, title text, data jsonb,
      twice int generated always as (id + id) stored)`);
    const convert = { "t.took": "seconds", bytea: "utf8" };
    await m.apply({}, { create: false, convert });
    await m.says(/"no JSON" is not valid JSON.*json_or_string/);
    await m.apply({}, { create: false, convert: { ...convert, "t.data": "json_or_string" } });
    await waitFor(m, "select took::text, title, jsonb_typeof(data) from t order by id", [
      "00:01:30,Main_Page,object",
      "00:00:00,,null",
      "00:00:01,x,string",
    ]);
    await assertEqual(m);
    await plant(m, "title", "'\\x4d61696e5f50616765'");
    await plant(m, "data", `to_jsonb('{"a": 1}'::text)`);
    await m.to("alter table t drop twice, add twice int generated always as (id * id) stored");
    const { tables: [{ differing, differing_columns }] } = await m.post("verify");
    assert.deepEqual([differing, differing_columns], [2, ["twice"]]);
  },
};

export const POSTGRES_CASES: Cases = {
  async "a generated column differs also where checksums are compared"(m) {
    await m.from(`create table t (id int primary key, g int generated always as (id * 2) stored);
      insert into t values (2), (3)`);
    await m.to("create table t (id int primary key, g int generated always as (id * id) stored)");
    await m.apply();
    await waitFor(m, "select count(*) from t", ["2"]);
    const { tables: [{ differences, differing_columns }] } = await m.post("verify");
    assert.deepEqual([differences, differing_columns], [[{ key: '{"id":3}', kind: "changed" }], [
      "g",
    ]]);
  },

  async "a table that waits in the source's schema gets no twin in public"(m) {
    await m.from(`${BILLING}; insert into billing.invoices values (1)`);
    await m.to(BILLING);
    const urls = ["from", "to"].map((end) => m.mirrors.urlOf(`${m.name}_${end}`));
    const { code, stderr } = await runProgram(["copy", ...urls]);
    assert.equal(code, 1);
    assert.match(
      stderr,
      /table billing\.invoices would stay empty[^]*--into '\$\{record\.metadata\.schema\}/,
    );
    await m.apply({ tables: undefined });
    await m.says(/table billing\.invoices would stay empty; name the schema too/);
    await m.apply({ tables: undefined }, {
      table: "${record.metadata.schema}.${record.metadata.table}",
    });
    await m.equal("table billing.invoices");
    assert.deepEqual(await m.to("select to_regclass('public.invoices')"), [""]);
  },

  async "a copy from SQLite keeps its counters, and refuses columns without a type too"(m) {
    const path = join(m.mirrors.folder, `${m.name}.db`);
    const database = new DatabaseSync(path);
    database.exec(`create table t (id integer primary key autoincrement, doc text);
      create table emptied (id integer primary key autoincrement); create table loose (took, mixed);
      insert into t values (1, '{"a": 1}'), (50, '2'); delete from t where id = 50;
      insert into emptied values (7); delete from emptied;
      insert into loose values (90000000, 'a'), (0, cast('b' as blob))`);
    database.close();
    await m.to(`create table t (id serial primary key, doc jsonb); create table emptied (id serial);
      create table loose (took interval, mixed text)`);
    const copy = ["copy", path, m.mirrors.urlOf(`${m.name}_to`), "--replace"];
    const { code, stderr } = await runProgram(copy);
    assert.equal(code, 1);
    assert.match(stderr, /a number has no unit[^]*bytes can be text or not/);
    const flags = ["--convert", "loose.took=microseconds", "--convert", "loose.mixed=utf8"];
    assert.equal((await runProgram([...copy, ...flags])).code, 0);
    assert.deepEqual(await m.to("select took::text, mixed from loose order by 2"), [
      "00:01:30,a",
      "00:00:00,b",
    ]);
    assert.deepEqual(
      await m.to("select doc->>'a', nextval('t_id_seq'), nextval('emptied_id_seq') from t"),
      ["1,51,8"],
    );
  },

  async "a key that cannot be read back keeps its row, and verify names a remedy"(m) {
    await m.from("create table t (id text primary key); insert into t values ('abc')");
    await m.to("create table t (id jsonb primary key)");
    await m.apply({}, { convert: { "t.id": "json_or_string" } });
    const select = "select id::text from t";
    await waitFor(m, select, ['"abc"']);
    const { tables: [{ problem }] } = await m.post("verify", { repair: true });
    assert.deepEqual(await m.to(select), ['"abc"']);
    assert.match(problem, /key column "id" cannot be read back.*json_string/);
    await m.from(`insert into t values ('gone'), ('{"a": 1}')`);
    await waitFor(m, "select count(*) from t", ["3"]);
    await m.from("delete from t where id <> 'abc'");
    await waitFor(m, select, ['"abc"']);
    await m.post("reread", { table: "t" });
    await m.says(/can remain in the sink/);
    assert.deepEqual(await m.to(select), ['"abc"']);
    await m.apply({}, { convert: { "t.id": "json_string" } });
    await assertEqual(m);
  },

  async "local times reach a timestamptz in the zone of the URL"(m) {
    await m.from(
      "create table t (id int primary key, at timestamp); insert into t values (1, '2024-07-01 21:00')",
    );
    await m.to("create table t (id int primary key, at timestamptz)");
    await m.apply({}, { url: `${m.mirrors.urlOf(`${m.name}_to`)}?TimeZone=Asia/Tokyo` });
    await waitFor(m, "select at = '2024-07-01 12:00Z' from t", ["true"]);
    await assertEqual(m);
    await plant(m, "at", "'2024-07-01 21:00Z'");
  },

  async "emptying a table does not cascade to another"(m) {
    const schema = `create table t (id int primary key);
      create table u (id int primary key, t int references t on delete cascade)`;
    await m.from(`${schema}; insert into t values (1); insert into u values (1, 1)`);
    await m.to(`create role ${m.name} login; ${schema}; grant all on t, u to ${m.name}`);
    const url = m.mirrors.urlOf(`${m.name}_to`).replace(/\/\/[^@:]*/, `//${m.name}`);
    await m.apply({ tables: ["t", "u"], targetRows: "replace" }, {
      url,
      create: false,
      triggers: true,
    });
    await m.equal("table u");
    await m.post("reread", { table: "t" });
    await m.says(/would change rows of table u through a foreign key; run `grant set on parameter/);
    assert.deepEqual(await m.to("table u"), ["1,1"]);
  },

  async "policies that apply to the mirror name their remedy"(m) {
    await m.from("create table t (id int primary key); insert into t values (1)");
    await m.to(`create role ${m.name} login; create table t (id int primary key);
      alter table t owner to ${m.name}, enable row level security, force row level security`);
    const url = m.mirrors.urlOf(`${m.name}_to`).replace(/\/\/[^@:]*/, `//${m.name}`);
    await m.apply({}, { url, create: false });
    await m.to(await m.says(/run `(alter role \w+ bypassrls)`/));
    await m.equal();
  },
};
