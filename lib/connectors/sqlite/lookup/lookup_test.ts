import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { withFolder } from "../../../steps/fixtures_test.ts";
import {
  findNumbers,
  HOSTILE_KEYS,
  openLookup,
} from "../../../transforms/lookup_systems/fixtures_test.ts";
import { PermanentError } from "../../../steps/step.ts";

/** Returns the path of a new database. */
function create(folder: string, statements: string, name = "shop.db"): string {
  const database = new DatabaseSync(`${folder}/${name}`);
  database.exec(statements);
  database.close();
  return `${folder}/${name}`;
}

Deno.test("a column of SQLite decides which key matches", () =>
  withFolder(async (folder) => {
    const path = create(
      folder,
      `create table t (n int, i integer, s text, ci text collate nocase, a, b blob);
      insert into t values (1, 7, '7', 'Jane', 7, x'00ff'), (3, 0, null, null, null, null),
        (2, 9007199254740993, '123456789012345678901234567890', null, '8', null)`,
    );
    for (const place of [{ table: "t" }, { query: "select * from t -- all" }]) {
      const find = (column: string | string[], ...keys: string[]) =>
        findNumbers({ sqlite: { path, ...place }, column }, keys, { folder });
      assert.deepEqual(await find("i", "7", '"7"', "7.0", "9007199254740993"), [1, 1, 1, 2]);
      const misses = ['"7abc"', '"abc"', "9007199254740992", "null"];
      assert.deepEqual(await find("i", ...misses), misses.map(() => null));
      assert.deepEqual(await find("s", "7.0", '"007"', "123456789012345678901234567890"), [
        1,
        null,
        2,
      ]);
      assert.deepEqual(await find("CI", '"JANE"', '"jane"', '"jane "'), [1, 1, null]);
      assert.deepEqual(await find("a", "7", '"7"', "8", '"8"'), [1, null, null, 2]);
      assert.deepEqual(await find("b", '"\\\\x00ff"', '"x"'), [1, null]);
      assert.deepEqual(await find(["i", "ci"], '["7","JANE"]', '[0,"Jane"]'), [1, null]);
    }
  }));

Deno.test("keys stay values in SQLite", () =>
  withFolder(async (folder) => {
    const rows = HOSTILE_KEYS.map((it, i) => `(${i}, '${JSON.parse(it).replaceAll("'", "''")}')`);
    const path = create(folder, `create table t (n, id); insert into t values ${rows}`);
    const options = { sqlite: { path, table: "t" }, column: "id" };
    assert.deepEqual(
      await findNumbers(options, HOSTILE_KEYS, { folder }),
      HOSTILE_KEYS.map((_, i) => i),
    );
  }));

Deno.test("a value of SQLite has its declared type if it fits, whatever its batch has", () =>
  withFolder(async (folder) => {
    const table = "create table t (id integer primary key, ok boolean, day date, x decimal(9, 2))";
    const path = create(
      folder,
      `${table}; insert into t values (1, 1, '2026-03-01', 1.5), (2, 'no', 'soon', null)`,
    );
    await using lookup = openLookup(
      { sqlite: { path, table: "t" }, column: "id", cache: { maxKeys: 0 } },
      { folder },
    );
    assert.deepEqual(await lookup.ask("1", "2"), [
      '{"id":1,"ok":true,"day":"2026-03-01","x":1.5}',
      '{"id":2,"ok":"no","day":"soon","x":null}',
    ]);
    assert.deepEqual(await lookup.typesOf("1"), [
      "id: int64",
      "ok: boolean",
      "day: date",
      "x: decimal(9,2)",
    ]);
    await Deno.rename(create(folder, table, "new.db"), path);
    assert.deepEqual(await lookup.ask("1"), ["null"]);
  }));

Deno.test("several rows and a large row of SQLite fail only their records", () =>
  withFolder(async (folder) => {
    const path = create(
      folder,
      `create table t (id, v);
      insert into t values (1, 'a'), (1, 'a'), (2, zeroblob(5000000)), (3, zeroblob(17000000)), (4, 'd')`,
    );
    await using lookup = openLookup({ sqlite: { path, table: "t" }, column: "id" }, { folder });
    const [several = "", large = "", huge = "", one] = await lookup.ask("1", "2", "3", "4");
    assert.match(several, /^table t has 2 rows whose id is 1/);
    for (const it of [large, huge]) assert.match(it, /^the row of table t .* is larger than/);
    assert.equal(one, '{"id":4,"v":"d"}');
  }));

Deno.test("a lookup in SQLite neither writes nor leaves the allowed folders", () =>
  withFolder(async (folder) => {
    const path = create(folder, "create table t (id); insert into t values (1)");
    const refusals: readonly (readonly [object, RegExp])[] = [
      [{ path, query: "with x as (select 1) delete from t returning id" }, /SQLite|only read/],
      [{ path, query: "select id from t where id = ?" }, /has no parameters/],
      [{ path, query: "select id from none" }, /no such table: none/],
      [{ path: `${folder}/none.db`, table: "t" }, /there is no file/],
      [{ path: `${folder}/../other.db`, table: "t" }, /outside of the folders that steps may use/],
    ];
    for (const [sqlite, message] of refusals) {
      await using lookup = openLookup({ sqlite, column: "id" }, { folder });
      await assert.rejects(lookup.ask("1"), (error) => {
        assert.match(String(error), message);
        return error instanceof PermanentError;
      });
    }
    await using lookup = openLookup({ sqlite: { path, table: "t" }, column: "id" }, { folder });
    assert.deepEqual(await lookup.ask("1"), ['{"id":1}']);
    assert.deepEqual((await Array.fromAsync(Deno.readDir(folder))).map((it) => it.name), [
      "shop.db",
    ]);
  }));

Deno.test("a time finds its row of SQLite in each usual notation", () =>
  withFolder(async (folder) => {
    const path = create(
      folder,
      `create table t (n int, at DATETIME, s text, clock time);
      insert into t values (1, '2026-03-01 05:00:00', '2026-03-01 05:00:00', '05:00'),
        (2, '2026-03-02', '2026-03-02', null), (3, '2026-03-03 05:00:00.500000+00:00', null, null),
        (4, '2026-03-04 00:00:00.000', null, null)`,
    );
    const find = (column: string | string[], ...keys: unknown[]) =>
      findNumbers({ sqlite: { path, table: "t" }, column }, keys.map((it) => JSON.stringify(it)), {
        folder,
      });
    const five = "2026-03-01T05:00:00";
    const midnight = "2026-03-02T00:00:00";
    assert.deepEqual(await find("at", five, midnight, "2026-03-03T05:00:00.5Z", "2026-03-04"), [
      1,
      2,
      3,
      4,
    ]);
    assert.deepEqual(await find("at", `${five}.1`, `${five}+01:00`, "2026-03-01"), [
      null,
      null,
      null,
    ]);
    assert.deepEqual(await find("s", five, midnight), [1, null]);
    assert.deepEqual(await find(["at", "clock"], [five, "05:00:00"], [five, "05:00:01"]), [
      1,
      null,
    ]);
  }));
