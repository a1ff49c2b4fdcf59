import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { readInJob, type WholeResult } from "../../databases/tables/fixtures_test.ts";
import { call, readAll, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { SQLITE_SINK } from "./sink.ts";
import { SQLITE_SOURCE } from "./source.ts";

type Fixture = {
  readonly folder: string;
  readonly path: string;
  readonly database: DatabaseSync;
  readonly read: (options: object, meanwhile?: () => Promise<unknown>) => Promise<WholeResult>;
};

function test(name: string, body: (fixture: Fixture) => Promise<void>): void {
  Deno.test(name, async () => {
    await using stack = new AsyncDisposableStack();
    const folder = await Deno.makeTempDir();
    stack.defer(() => Deno.remove(folder, { recursive: true }));
    const path = join(folder, "shop.db");
    const database = stack.adopt(new DatabaseSync(path), (it) => it.close());
    database.exec("pragma synchronous = off");
    const read: Fixture["read"] = (options, meanwhile) =>
      readInJob(SQLITE_SOURCE, { path, ...options }, { folder, ...meanwhile && { meanwhile } });
    await body({ folder, path, database, read });
  });
}

/** Declared type, values in SQL, the type of the field, values in JSON. */
const COLUMNS: readonly (readonly [string, string, string, string])[] = [
  ["int", "9223372036854775807|null", "integer", "9223372036854775807|null"],
  ["int", "1|'n/a'", "string", '"1"|"n/a"'],
  ["int", "1|1.5", "float", "1|1.5"],
  ["", "9007199254740993|0.5", "decimal", "9007199254740993|0.5"],
  ["real", "0.1|9e999", "float", '0.1|"Infinity"'],
  ["numeric(10,2)", "1|0.99", "decimal 10 2", "1|0.99"],
  ["numeric(4,2)", "123|0.125", "decimal 18 3", "123|0.125"],
  ["text", "'ä'|'a'||char(0)||'b'|char(1,1)", "string", '"ä"|"a\\u0000b"|"\\u0001\\u0001"'],
  ["text", "'a'|cast(x'61ff' as text)", "bytes", '"\\\\x61"|"\\\\x61ff"'],
  ["blob", "x''|x'00'", "bytes", '"\\\\x"|"\\\\x00"'],
  ["boolean", "0|1", "boolean", "false|true"],
  ["boolean", "0|2", "integer", "0|2"],
  ["date", "'2024-02-29'", "date", '"2024-02-29"'],
  ["date", "'2023-02-29'", "string", '"2023-02-29"'],
  ["datetime", "'2024-01-02 03:04:05.678'", "timestamp 6", '"2024-01-02T03:04:05.678"'],
  ["datetime", "'2024-01-02 03:04'|'soon'", "string", '"2024-01-02 03:04"|"soon"'],
  ["datetime", "1700000000", "integer", "1700000000"],
  ["datetime", "null", "timestamp 6", "null"],
  ["json", `'{"a":1}'|2`, "json", '{"a":1}|2'],
];

test("a column of SQLite gets a type that holds all its values", async ({ database, read }) => {
  for (const [i, [declared, values, type, json]] of COLUMNS.entries()) {
    const rows = values.split(/(?<!\|)\|(?!\|)/).map((it) => `(${it})`);
    database.exec(`create table t${i} (v ${declared}); insert into t${i} values ${rows}`);
    for (const options of [{ table: `t${i}` }, { query: `select v from t${i};` }]) {
      const { payloads, declared: [table] } = await read(options);
      const found = { kind: "", precision: "", scale: "", ...table?.shape.fields[0]?.type };
      assert.deepEqual(
        [`${found.kind} ${found.precision} ${found.scale}`.trim(), payloads],
        [type, json.split("|").map((it) => `{"v":${it}}`)],
      );
    }
  }
});

test("text of a database in UTF-16 is read", async ({ database, read }) => {
  database.exec("pragma encoding = 'UTF-16be'; create table t (v); insert into t values ('aä😀')");
  assert.deepEqual((await read({ table: "t" })).payloads, ['{"v":"aä😀"}']);
});

test("tables of SQLite are read parents first, views by name", async ({ database, read }) => {
  database.exec(`create table a (id references Z);
    create table z (id integer primary key autoincrement, twice as (2 * id));
    create table odd (id text primary key); create table conveyor_tables (id);
    create view v as select id from z;
    insert into z values (1); insert into odd values (null)`);
  const { names, declared, payloads, warnings } = await read({ tables: ["*"] });
  assert.deepEqual(names, ["main.z", "main.a", "main.odd"]);
  assert.deepEqual(declared.map(({ shape }) => shape.key), [["id"], [], []]);
  assert.deepEqual(payloads, ['{"id":1,"twice":2}', '{"id":null}']);
  assert.match(warnings.join(), /primary key of table odd has null/);
  assert.deepEqual((await read({ tables: ["V", "*"], exclude: ["a", "odd"] })).names, [
    "main.v",
    "main.z",
  ]);
  await assert.rejects(read({ tables: ["x*"] }), /no table matches x\*/);
});

test("a query of SQLite keeps its order and all its columns", async ({ database, read }) => {
  database.exec("create table t (a); insert into t values (1), (3), (2)");
  const query = "with x as (select * from t) select a, -a as a from x order by 1 desc; -- ;";
  const rows = [3, 2, 1].map((it) => `{"a":${it},"a_2":${-it}}`);
  assert.deepEqual((await read({ query })).payloads, rows);
  const fails = "select iif(a = 2, json('{'), a) from t";
  await assert.rejects(read({ query: fails }), /malformed JSON/);
  await assert.rejects(read({ query: "with x as (select 1) delete from t" }), /must only read/);
});

test("the source needs a database and a job", async ({ folder, path, read }) => {
  const other = join(folder, "other.db");
  await assert.rejects(read({ path: other, table: "t" }), /there is no file/);
  await assert.rejects(Deno.stat(other), Deno.errors.NotFound);
  await Deno.writeTextFile(other, "id\n1\n".repeat(100));
  await assert.rejects(read({ path: other, table: "t" }), /file is not a database/);
  const onNode = readAll(SQLITE_SOURCE, { path, table: "t" }, testContext({ folder }));
  await assert.rejects(onNode, /only `once` can read SQLite/);
});

test("the source reads beside a writer in WAL mode", async ({ database, read }) => {
  database.exec(`pragma journal_mode = wal; create table t (a); insert into t values (1);
    begin; insert into t values (2)`);
  assert.deepEqual((await read({ table: "t" })).payloads, ['{"a":1}']);
});

test("a sink writes to the file that is read, and its table reads back", async (fixture) => {
  const { folder, path, database, read } = fixture;
  database.exec("create table t (a); insert into t values (1)");
  const rows = [
    '{"b":true,"j":{"a":[1]},"n":12345678901234567.89,"s":"12"}',
    '{"b":false,"j":[],"n":0.5,"s":"{}"}',
  ];
  const write = () =>
    withSink(
      SQLITE_SINK,
      { path, table: "u", create: true },
      testContext({ folder }),
      async (sink) => {
        assert.deepEqual(await call(sink, rows.map((it) => record(it))), ["done", "done"]);
      },
    );
  await read({ table: "t" }, write);
  assert.deepEqual((await read({ table: "u" })).payloads, rows);
});

test("a read leaves no files beside a database in WAL mode", async ({ folder, read }) => {
  const path = join(folder, "wal.db");
  {
    using database = new DatabaseSync(path);
    database.exec("pragma journal_mode = wal; create table t (a); insert into t values (1)");
  }
  const before = await Deno.readFile(path);
  await read({ path, table: "t" });
  const names = (await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name);
  assert.deepEqual(names.filter((name) => name.startsWith("wal")), ["wal.db"]);
  assert.deepEqual(await Deno.readFile(path), before);
});

test("a virtual table that a pattern would leave out is refused", async ({ database, read }) => {
  database.exec(
    "create table t (a); create virtual table notes using fts5(body); insert into notes values ('x')",
  );
  await assert.rejects(
    read({ tables: ["*"] }),
    /virtual table notes .* name it too, or exclude it/,
  );
  const named = await read({ tables: ["*", "notes"] });
  assert.deepEqual([named.payloads, named.warnings], [['{"body":"x"}'], []]);
  assert.deepEqual((await read({ tables: ["*"], exclude: ["notes"] })).warnings, []);
});

test("an unknown collation and a string in double quotes are read", async ({ path, read }) => {
  const options = { enableDoubleQuotedStringLiterals: true, defensive: false };
  using writer = new DatabaseSync(path, options);
  writer.exec(
    `create table t (s text collate nocase); create index i on t (s); insert into t values ('a' || char(0));
    create table u (s); insert into u values ('on'), ('off'); create view v as select s from u where s = "on";
    pragma writable_schema = on; update sqlite_schema set sql = replace(sql, 'nocase', 'LOCALIZED')`,
  );
  for (const input of [{ table: "t" }, { query: "select s from t" }]) {
    assert.deepEqual((await read(input)).payloads, ['{"s":"a\\u0000"}']);
  }
  assert.deepEqual((await read({ table: "v" })).payloads, ['{"s":"on"}']);
});

test("the journal of a crashed writer is named", async ({ database, path, read }) => {
  database.exec(`create table t (a); insert into t values (1); pragma cache_size = 1;
    begin; insert into t values (zeroblob(500000))`);
  for (const suffix of ["", "-journal"]) await Deno.copyFile(path + suffix, `${path}2${suffix}`);
  await assert.rejects(
    read({ path: `${path}2`, table: "t" }),
    /-journal are recovered .*; open it once/,
  );
});

test("a value that no record can hold is not loaded", async ({ database, read }) => {
  database.exec("create view v as select zeroblob(20000000) as b union all select x'01'");
  const [large, small] = (await read({ table: "v" })).payloads;
  assert.match(large ?? "", /^\{"b":"a value of 20000000 bytes/);
  assert.equal(small, '{"b":"\\\\x01"}');
});
