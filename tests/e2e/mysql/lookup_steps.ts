import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  findNumbers,
  HOSTILE_KEYS,
  openLookup,
} from "../../../lib/transforms/lookup_systems/fixtures_test.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { createHardRow, hardValues } from "./values.ts";

export async function testLookups(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database lookups");
  const run = (statements: string) => server.run(statements, "lookups");
  const url = server.urlOf("lookups");
  const open = (place: object) => openLookup({ mysql: { url, ...place }, column: "id" });
  await run(`create table t (n int, i bigint unsigned, s varchar(9) collate utf8mb4_general_ci,
      b varchar(9) collate utf8mb4_bin, l varchar(9) character set latin1, d date, e enum('ok', 'no'),
      u binary(2), key (i), key (s), key (l), key (d), key (e));
    insert into t values (1, 7, '7', 'Jane', '?', '2026-03-01', 'ok', x'00ff'),
      (2, 18446744073709551615, 'Jane', null, 'é', null, null, null),
      (3, 0, '7abc', null, null, null, null, null)`);

  await t.step("the column decides which key matches, and an invalid key is a miss", async () => {
    for (const place of [{ table: "t" }, { query: "select * from t" }]) {
      const find = (column: string | string[], ...keys: string[]) =>
        findNumbers({ mysql: { url, ...place }, column }, keys);
      // With these keys in one list, MySQL compares them as doubles.
      const large = ["5", "7", "-1", "18446744073709551616", "18446744073709551614"];
      assert.deepEqual(await find("i", ...large), [null, 1, null, null, null]);
      assert.deepEqual(await find("i", "7", '"7"', "7.0", "18446744073709551615"), [1, 1, 1, 2]);
      const misses = ['"7abc"', '"abc"', '""', "7.4", "-1", "18446744073709551614", "1e70"];
      assert.deepEqual(await find("i", ...misses), misses.map(() => null));
      assert.deepEqual(await find("s", "7", "0", '"JANE"', '"jane "'), [1, null, 2, 2]);
      assert.deepEqual(await find("b", '"JANE"', '"Jane"'), [null, 1]);
      assert.deepEqual(await find("l", '"😀"', '"é"', '"日"'), [null, 2, null]);
      assert.deepEqual(await find("d", '"2026-02-30"', '"2026-03-01"', '"x"'), [null, 1, null]);
      assert.deepEqual(await find("e", "1", '"ok"', '"x"'), [null, 1, null]);
      assert.deepEqual(await find("u", '"\\\\x00ff"', '"x"'), [1, null]);
      assert.deepEqual(await find(["i", "b"], '[7,"Jane"]', '[7,"jane"]', '[0,"Jane"]'), [
        1,
        null,
        null,
      ]);
    }
  });

  await t.step("a query with a parameter, or with a name twice, gets its remedy", async () => {
    await using parameter = open({ query: "select n id from t where n = ?" });
    await assert.rejects(parameter.ask("1"), /has no parameters/);
    await using twice = open({ query: "select n id, i id from t" });
    await assert.rejects(twice.ask("1"), /each with its own name/);
  });

  await t.step("keys stay values", async () => {
    const rows = HOSTILE_KEYS.map((it, i) =>
      `(${i}, x'${Buffer.from(JSON.parse(it)).toString("hex")}')`
    );
    await run(`create table odd (n int, id varchar(40)); insert into odd values ${rows}`);
    const found = await findNumbers({ mysql: { url, table: "odd" }, column: "id" }, HOSTILE_KEYS);
    assert.deepEqual(found, HOSTILE_KEYS.map((_, i) => i));
  });

  await t.step("values are those of the source", async () => {
    const row = (await createHardRow(run, "hard", hardValues(server.flavor)))(0);
    for (const place of [{ table: "hard" }, { query: "select * from hard" }]) {
      await using lookup = open(place);
      assert.deepEqual(await lookup.ask("1"), [row]);
    }
  });

  await t.step("several rows and a large row fail only their records", async () => {
    const query =
      "select 1 id, 'a' v from t union all select 2, repeat('x', 9000000) union all select 3, 'c'";
    await using lookup = open({ query });
    const [several = "", large = "", one] = await lookup.ask("1", "2", "3");
    assert.match(several, /^the query has 3 rows whose id is 1/);
    assert.match(large, /^the row of the query whose id is 2 is larger than/);
    assert.equal(one, '{"id":3,"v":"c"}');
  });

  await t.step("a lookup cannot write", async () => {
    await run(
      "create function wipe() returns int deterministic begin delete from odd; return 1; end",
    );
    await using lookup = open({ query: "select wipe() id" });
    await assert.rejects(lookup.ask("1"), /READ ONLY transaction.*a lookup only reads/);
    assert.deepEqual(await run("select count(*) from odd"), [String(HOSTILE_KEYS.length)]);
  });
}
