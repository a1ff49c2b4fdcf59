// Mirrors from MySQL into tables of the user's. The target is the judge, and `verify` must agree with it.

import assert from "node:assert/strict";
import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { runProgram } from "../../support/nodes.ts";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";

type Case = (m: MysqlMirror) => Promise<void>;

const UUID = "6ccd780c-baba-1026-9564-5b8c656024db";
const HEX = UUID.replaceAll("-", "");

export async function waitFor(m: TestMirror, select: string, rows: string[]): Promise<void> {
  let found: string[] = [];
  await until(select, async () => {
    found = await m.to(select).catch((error) => [`${error}`]);
    return found.join("\n") === rows.join("\n") || undefined;
  }, { everyMs: 100, state: () => found.join("\n") });
}

export async function assertEqual(m: TestMirror): Promise<void> {
  const { equal, tables } = await m.post("verify");
  assert.equal(equal, true, JSON.stringify(tables));
}

/** Sets a column in the target, sees `verify` name it, and repairs it. */
export async function plant(m: TestMirror, column: string, value: string): Promise<void> {
  await m.to(`update t set ${column} = ${value} where ${column} is not null`);
  const { equal, tables: [table] } = await m.post("verify");
  assert.deepEqual([equal, table.problem, table.differing_columns], [false, "", [column]]);
  assert.equal((await m.post("verify", { repair: true })).equal, true, column);
}

async function createSection1(m: MysqlMirror): Promise<void> {
  await m.from(`create table t (id int primary key, took bigint, title varbinary(50), data text);
    insert into t values (1, 90000000, 'Main_Page', '{"a": 1}'), (2, null, null, null)`);
  await m.to("create table t (id int primary key, took interval, title text, data jsonb)");
}

const SECTION_1 = "select took::text, title, data->>'a' from t order by id";

export const CASES: Record<string, Case> = {
  async "a value keeps its meaning, or its column is refused"(m) {
    await createSection1(m);
    await m.apply();
    await m.says(
      /"took" of table t is interval, the source has bigint.*"title" of table t is text/,
    );
    assert.deepEqual(await m.to("table t"), []);
    await m.apply({}, { convert: { "t.took": "microseconds", "*.title": "utf8" } });
    await waitFor(m, SECTION_1, ["00:01:30,Main_Page,1", ",,"]);
    await assertEqual(m);
    await plant(m, "took", "'25000 hours'");
    await plant(m, "title", "'\\x4d61696e5f50616765'");
    await plant(m, "data", `to_jsonb('{"a": 1}'::text)`);
    assert.deepEqual(await m.to(SECTION_1), ["00:01:30,Main_Page,1", ",,"]);
  },

  async "copy refuses such columns before it writes, and takes --convert"(m) {
    await createSection1(m);
    const urls = [m.server.urlOf(`${m.name}_from`), m.mirrors.urlOf(`${m.name}_to`)];
    const refused = await runProgram(["copy", ...urls]);
    assert.equal(refused.code, 1);
    assert.match(
      refused.stderr,
      /a number has no unit[^]*utf8 or hex[^]*--convert t\.took=CONVERSION[^]*--convert t\.title=/,
    );
    assert.deepEqual(await m.to("table t"), []);
    const flags = ["t.took=microseconds", "t.title=utf8", "t.typo=hex"].flatMap((
      it,
    ) => ["--convert", it]);
    await m.from(
      `insert into t with recursive n (i) as (select 1 union all select i + 1 from n where i < 150)
      select 1000 * a.i + b.i, -1500001, 'é\\\\', if(b.i = 1, 'null', '[1, "\\\\n"]') from n a, n b`,
    );
    const { code, stderr } = await runProgram(["copy", ...urls, ...flags]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /convert has t\.typo, but the input has no such/);
    assert.deepEqual(
      await m.to(
        "select took::text, title, data::text, count(*) from t group by 1, 2, 3 order by 4, 1",
      ),
      [
        '00:01:30,Main_Page,{"a": 1},1',
        ",,,1",
        "-00:00:01.500001,é\\,null,150",
        '-00:00:01.500001,é\\,[1, "\\n"],22350',
      ],
    );
  },

  async "every conversion arrives in a new column, also as a key"(m) {
    await m.from(`create table t (id binary(16), at int, swapped binary(16), s decimal(9,3), ms int,
        at_ms bigint, at_us bigint, hash binary(2), live tinyint(1), other tinyint(1), doc text, said text,
        raw text, clean text, primary key (id, at));
      insert into t values (x'${HEX}', 1700000000, x'1026baba6ccd780c95645b8c656024db', 1.5, -1500,
        -1, 1700000000000001, x'00ff', 1, 7, '{"b": [1.0], "a": null}', '{}', 'a\\\\b\\0', 'x\\0y')`);
    const convert = {
      "t.id": "uuid",
      "t.at": "epoch_seconds",
      "t.swapped": "uuid_swapped",
      "t.s": "seconds",
      "T.MS": "milliseconds",
      "t.at_ms": "epoch_milliseconds",
      [`${m.name}_from.t.at_us`]: "epoch_microseconds",
      "binary(2)": "hex",
      "tinyint(1)": "boolean",
      "t.other": "none",
      "t.doc": "json",
      "t.said": "json_string",
      "t.raw": "bytes",
      "t.clean": "strip_nul",
    };
    await m.apply({}, { convert });
    const select = "set timezone = 'UTC'; select to_jsonb(t)::text from t";
    await waitFor(m, "select count(*) from t", ["1"]);
    assert.deepEqual(JSON.parse((await m.to(select)).join()), {
      id: UUID,
      at: "2023-11-14T22:13:20+00:00",
      swapped: UUID,
      s: "00:00:01.5",
      ms: "-00:00:01.5",
      at_ms: "1969-12-31T23:59:59.999+00:00",
      at_us: "2023-11-14T22:13:20.000001+00:00",
      hash: "00ff",
      live: true,
      other: 7,
      doc: { a: null, b: [1] },
      said: "{}",
      raw: "\\x615c6200",
      clean: "xy",
    });
    await assertEqual(m);
    await plant(m, "swapped", "'1026baba-6ccd-780c-9564-5b8c656024db'");
    await plant(m, "at_us", "at_us + '1 us'");
    await plant(m, "live", "false");
    await plant(m, "raw", "'a'");
    await m.to("insert into t (id, at) values (gen_random_uuid(), '2020-01-01Z')");
    const { tables: [{ differences }] } = await m.post("verify", { repair: true });
    assert.deepEqual(differences.map((it: { kind: string }) => it.kind), ["extra"]);
    await m.from("update t set at = at + 1, live = 0");
    await waitFor(m, "select extract(epoch from at)::int, live from t", ["1700000001,false"]);
    await m.from("update t set live = 2");
    await m.says(/field "live": 2 is not 0 or 1, which the conversion boolean needs/);
    await m.from("delete from t");
    await waitFor(m, "table t", []);
  },

  async "the remedy for a null character in JSON works"(m) {
    await m.from(`create table t (id int primary key, doc json);
      insert into t values (1, '{"a": "x\\\\u0000y", "b": "\\\\\\\\u0000"}'), (2, 'null')`);
    await m.apply();
    await m.says(/add t\.doc to the sink's convert, with strip_nul/);
    await m.apply({}, { convert: { "t.doc": "strip_nul" } });
    const select = "select doc->>'a', doc->>'b', jsonb_typeof(doc) from t order by id";
    await waitFor(m, select, ["xy,\\u0000,object", ",,null"]);
    await assertEqual(m);
  },

  async "digits in text need their unit too, and a misspelled column is named"(m) {
    await m.from(
      `create table t (id int primary key, took varchar(20)); insert into t values (1, '90000000')`,
    );
    await m.to("create table t (id int primary key, took interval)");
    await m.apply({}, { convert: { "t.tok": "microseconds" } });
    await m.says(/convert has t\.tok, but that table has no such column/);
    await m.says(/field "took": "90000000" has no unit/);
    assert.deepEqual(await m.to("table t"), []);
    await m.apply({}, { convert: { "t.took": "microseconds" } });
    await waitFor(m, "select took::text from t", ["00:01:30"]);
    await assertEqual(m);
    await plant(m, "took", "'25000 hours'");
  },

  async "a UUID as text keeps its row through verify --repair and reread"(m) {
    await m.from(
      `create table t (id varchar(36) primary key, ip char(39), live tinyint(1), at datetime(6));
      insert into t values ('${HEX}', '2001:0db8::0001', 1, '2020-01-02 03:04:05.6'),
        (upper('a${UUID.slice(1)}'), '10.0.0.1', 0, null)`,
    );
    await m.to("create table t (id uuid primary key, ip inet, live boolean, at timestamptz)");
    await m.apply();
    const rows = [`${UUID},2001:db8::1,true`, `a${UUID.slice(1)},10.0.0.1,false`];
    const select = "select id, ip, live from t order by 1";
    await waitFor(m, select, rows);
    await assertEqual(m);
    await m.to("insert into t values (gen_random_uuid())");
    await m.post("reread", { table: "t" });
    await waitFor(m, select, rows);
    await plant(m, "ip", "'10.0.0.2'");
    assert.deepEqual(await m.to(select), rows);
  },

  async "verify finds what a column has rounded, and what a generated one computes"(m) {
    await m.from(`create table t (id int(5) zerofill primary key, code varchar(9), st varchar(9),
        label varchar(20) as (concat('INV-', id)) virtual, big bigint as (id * 2) virtual);
      insert into t (id, code, st) values (42, '007', '1.239')`);
    await m.to(`create table t (id int primary key, code int, st numeric(9,2),
      label text generated always as ('INV-' || id::text) stored, big bigint generated always as (id * 2) stored)`);
    await m.apply();
    await m.says(/"007" would lose its first character/);
    await m.apply({}, { convert: { "t.code": "number", "t.st": "round" } });
    await waitFor(m, "select label from t", ["INV-42"]);
    assert.deepEqual((await m.post("verify")).tables[0].differing_columns, ["label"]);
    await m.apply();
    const { equal, tables: [table] } = await m.post("verify");
    assert.deepEqual([equal, table.differing_columns], [false, ["code", "st", "label"]]);
  },

  async "tables and columns are found in any letter case, and get no twin"(m) {
    await m.from(
      `create table Posts (ID int primary key, postTitle text); insert into Posts values (1, 'a');
      create table Tags (ID int primary key)`,
    );
    await m.to(
      "create table posts (id int primary key, posttitle text); create table tags (id int primary key)",
    );
    await m.apply({ tables: undefined });
    await waitFor(m, "table posts", ["1,a"]);
    await m.from(
      "insert into Posts values (2, 'b'); delete from Posts where ID = 1; alter table Posts add n int",
    );
    await waitFor(m, "table posts", ["2,b,"]);
    await m.whileStopped(() =>
      m.from("alter table Posts rename column postTitle to title; insert into Tags values (1)")
    );
    await waitFor(m, "select id, title from posts union all select id, '' from tags", [
      "2,b",
      "1,",
    ]);
    await assertEqual(m);
    const columns = `select table_name || '.' || column_name from information_schema.columns
      where table_schema = 'public' and table_name !~ 'conveyor' order by 1`;
    assert.deepEqual(await m.to(columns), ["posts.id", "posts.n", "posts.title", "tags.id"]);
    await m.to("alter table tags add tag_name text");
    await m.from("alter table Tags add tagName text; insert into Tags values (2, 'x')");
    await m.says(/table tags has the column "tag_name", but the source has "tagName"/);
  },

  async "two tables of the source do not share one of the user's"(m) {
    await m.from(`create table T (id int primary key); create table t (id int primary key);
      insert into T values (1)`);
    await m.to("create table t (id int primary key)");
    await m.apply({ tables: undefined });
    await m.says(/would both be written to table t; create a table with the exact name of each/);
    assert.deepEqual(await m.to("table t"), []);
  },
};
