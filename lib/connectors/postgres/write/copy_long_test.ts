import assert from "node:assert/strict";
import { RecordList } from "../../../model/record/mod.ts";
import { record } from "../../../steps/fixtures_test.ts";
import {
  compareLines,
  compareRecords,
  compareStrategies,
  createTarget,
  ODD_SETTINGS,
  readLines,
  VIA,
  writeInCalls,
} from "./copy_fixtures_test.ts";

function recordsOf(count: number, payloadOf: (i: number) => object): RecordList {
  return RecordList.of(Array.from({ length: count }, (_, i) => record(payloadOf(i))));
}

Deno.test("COPY has the result of the ordinary statement", async (t) => {
  await using target = await createTarget("LATIN1", ODD_SETTINGS);
  const { url, run } = target;
  const reset = (statements: string) =>
    run(`drop table if exists u cascade; drop table if exists t; ${statements}`);
  const ways = (table = "t") => run(`select via, count(*) from ${table} group by 1 order by 1`);
  const hundred = recordsOf(100, (id) => ({ id }));

  await t.step("for seeded records", () => compareRecords(target, 8));

  await t.step("for the lines of a table", async () => {
    await using source = await createTarget();
    await compareLines(source, target);
  });

  await t.step("with each strategy of a write", async () => {
    await using source = await createTarget();
    await compareStrategies(source, target);
  });

  await t.step(
    "lines are taken back if the table was altered, so that no value is rounded",
    async () => {
      await reset(`create table t (n numeric, ${VIA});
      create table u as select 0.25 as n from generate_series(1, 200)`);
      const alter = () => run("alter table t alter n type numeric(2, 1)");
      const { results } = await writeInCalls({ url }, await readLines(url, "u"), 100, alter);
      assert.equal(results.filter((it) => /would be rounded/.test(it)).length, 100);
      assert.deepEqual(await ways(), ["copy,100"]);
    },
  );

  await t.step("for objects with any space around their fields", async () => {
    await reset(`create table t (id int, note text, ${VIA})`);
    const forms = [
      '{"id":#,"note":"n#"}',
      '{ "id" : #,  "note":  "n#" }',
      '\n{\n"id": #,\n"note": "n#"}',
    ];
    const texts = Array.from({ length: 120 }, (_, i) => forms[i % 3]!.replaceAll("#", `${i}`));
    await writeInCalls({ url }, RecordList.of(texts.map((it) => record(it))), 120);
    assert.deepEqual(await run("select via, count(*) from t where note = 'n' || id group by 1"), [
      "copy,120",
    ]);
  });

  await t.step("defaults and identity columns work as they do there", async () => {
    await reset(`create table t (id int generated always as identity, n serial, ${VIA})`);
    await writeInCalls({ url }, hundred, 100);
    assert.deepEqual(await run("select via, count(*) from t where n = id + 1 group by 1"), [
      "copy,100",
    ]);
  });

  await t.step("it is not used where it would differ", async () => {
    const table = `create table t (id int primary key, ${VIA})`;
    for (
      const statements of [
        `${table}; create rule r as on insert to t do also notify rows`,
        `${table}; alter table t enable row level security`,
        `${table}; alter table t add parent int references t`,
        `${table}; create trigger r before update on t execute function suppress_redundant_updates_trigger()`,
        `create table u (id int, ${VIA}); create view t as table u`,
      ]
    ) {
      await reset(statements);
      await writeInCalls({ url }, hundred, 100);
      assert.deepEqual(await ways(), ["insert,100"], statements);
    }
  });

  await t.step("a key needs an empty table that has it as its primary key", async () => {
    await reset(`create table t (id int primary key, ${VIA}); insert into t values (-1)`);
    await writeInCalls({ url, key: ["id"] }, hundred, 100);
    assert.ok(!(await ways()).join().includes("copy"));
    await reset(`create table t (id int, ${VIA})`);
    await assert.rejects(writeInCalls({ url, key: ["id"] }, hundred, 100), /no unique/);
  });

  await t.step("after a conflict it pauses, and is then used again", async () => {
    await reset(`create table t (id int primary key, ${VIA})`);
    const records = recordsOf(20_000, (i) => ({ id: i === 2_001 ? 0 : i }));
    const { results } = await writeInCalls({ url, key: ["id"] }, records, 2_000);
    assert.deepEqual(new Set(results), new Set(["done"]));
    assert.deepEqual(await ways(), ["copy,4000", "insert,15999"]);
  });
});
