import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { testPlans } from "./plans.ts";
import { sqliteTarget } from "./sqlite_target.ts";
import { testReplace } from "./whole_writes.ts";

Deno.test("a job replaces the rows of a SQLite table", async (t) => {
  await using folder = await jobFolder();
  const target = sqliteTarget(`${folder.path}/shop.db`);
  await testReplace(t, target);
  await testPlans(t, target);
});

Deno.test("a copy of SQLite keeps blobs, the notation of times, and empty strings", async () => {
  await using folder = await jobFolder();
  using from = new DatabaseSync(`${folder.path}/from.db`);
  from.exec(`create table t (id blob primary key, at datetime, iso datetime, day datetime, s text);
    insert into t values (x'', '2021-01-01 00:00:00', '2021-01-01T10:00Z', '2021-01-01', ''),
      (x'01', '2021-01-01T10:00', '2021-01-02T10:00:00Z', '2021-01-01 10:00:00.5', null)`);
  assert.equal((await copy(folder.path, ["from.db", "to.db"])).code, 0);
  assert.equal((await copy(folder.path, ["from.db", "to.db", "--key", "id"])).code, 0);
  using to = new DatabaseSync(`${folder.path}/to.db`);
  const select = "select quote(id), at, iso, day, s from t order by 1";
  assert.deepEqual(to.prepare(select).all(), from.prepare(select).all());
  await copy(folder.path, ["to.db", "s.csv", "--query", "select s, 1 as n from t order by id"]);
  assert.equal(await read(folder.path, "s.csv"), 's,n\n"",1\n,1\n');
});
