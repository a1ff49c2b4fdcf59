// What the plan of a copy does in every database.

import assert from "node:assert/strict";
import { copy, jobFolder } from "../../support/jobs.ts";
import type { Target } from "./whole_writes.ts";

export async function testPlans(
  t: Deno.TestContext,
  { run, location, tables }: Target,
): Promise<void> {
  await using folder = await jobFolder({
    "first.csv": "id,price,zip,day\n1,,10115,31.03.2026\n",
    "second.csv": "id,price,zip,day\n1,9.5,01067,30.04.2026\n2,10.5,10115,\n",
    "Planned.csv": "id,extra\n3,x\n",
  });
  const copyTo = (from: string, ...args: string[]) => copy(folder.path, [from, location, ...args]);
  assert.equal((await copyTo("first.csv", "--into", "planned")).code, 0);
  const before = await tables();

  await t.step("a dry run shows the plan and its refusals, and writes nothing", async () => {
    const { code, out } = await copyTo("Planned.csv", "--dry-run", "--key", "di", "-o", "json");
    const { errors, tables: [{ name, columns }] } = JSON.parse(out);
    assert.deepEqual([code, errors.length, name.toLowerCase()], [1, 1, "planned"]);
    assert.deepEqual(columns.map(({ change }: { change: string }) => change), ["none", "new"]);
    const replace = await copyTo("second.csv", "--into", "planned", "--replace", "--dry-run");
    assert.match(
      replace.out,
      /^replace planned, which deletes 1 row\n(.*\n){2} {2}zip +string +gets this type\n/,
    );
    assert.equal(replace.code, 0);
    assert.deepEqual([await tables(), await run("select id, zip from planned")], [before, [
      "1,10115",
    ]]);
  });

  await t.step("a dry run finds what the table would refuse in every row", async () => {
    await run(`create table demanding (id int, extra varchar(9), must int not null,
      may int not null default 1, unique (id, extra)); create table demanded (id int primary key);
      create table demander (id int, foreign key (id) references demanded (id));
      insert into demanded values (1); insert into demander values (1)`);
    const errorsOf = async (table: string, flag: string) => {
      const { out } = await copyTo("Planned.csv", "--into", table, flag, "--dry-run", "-o", "json");
      return JSON.parse(out).errors.join();
    };
    assert.match(await errorsOf("demanding", "--append"), /needs a value for "must", which/);
    assert.match(await errorsOf("demanding", "--key=id"), /no primary key or unique index on "id"/);
    assert.equal(await errorsOf("demanding", "--key=extra,id"), "");
    assert.match(await errorsOf("demanded", "--replace"), /demander has rows and a foreign key/);
    await run("drop table demanding; drop table demander; drop table demanded");
  });

  await t.step("the columns that a copy has made follow the next input", async () => {
    assert.equal((await copyTo("second.csv", "--into", "planned", "--replace")).code, 0);
    const days = "select count(*) from planned where day = '2026-04-30'";
    assert.deepEqual(await run(`select max(price), min(zip), (${days}) from planned`), [
      "10.5,01067,1",
    ]);
  });

  await t.step("a file finds its table in another letter case", async () => {
    assert.equal((await copyTo("Planned.csv", "--replace")).code, 0);
    assert.deepEqual([await tables(), await run("select id, extra from planned")], [before, [
      "3,x",
    ]]);
  });
}
