import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { sqliteTarget } from "./sqlite_target.ts";

const IS_OLDER = /table t is in a database that lacks the last run.* --from-start .* --append/;

Deno.test("copy refuses a table with a key that has lost an update, until a flag decides", async () => {
  await using folder = await jobFolder();
  const path = (name: string) => join(folder.path, name);
  const shop = sqliteTarget(path("shop.db"));
  const lake = sqliteTarget(path("lake.db"));
  const args = ["--table", "t", "--cursor", "version", "--key", "id", "--data-dir", "state"];
  const load = (...more: string[]) => copy(folder.path, ["shop.db", "lake.db", ...args, ...more]);
  const restore = (name: string) => Deno.copyFile(path(name), path("lake.db"));
  await shop.run("create table t (id int, version int); insert into t values (1, 1)");
  await load();
  await lake.run(`vacuum into '${path("old.db")}'`);
  await shop.run("update t set version = 2");
  assert.equal((await load()).code, 0);
  await lake.run(`vacuum into '${path("newer.db")}'`);
  await restore("old.db");
  await shop.run("insert into t values (2, 3)");
  for (const { code, err } of [await load(), await load()]) {
    assert.equal(code, 1, err);
    assert.match(err, IS_OLDER);
  }
  assert.deepEqual(await lake.run("select * from t"), ["1,1"]);

  assert.equal((await load("--append")).code, 0);
  assert.equal((await load()).code, 0);
  assert.deepEqual(await lake.run("select * from t order by id"), ["1,1", "2,3"]);
  // This backup has had more runs than the current database, but it lacks row 2.
  await restore("newer.db");
  assert.match((await load()).err, IS_OLDER);
  assert.equal((await load("--from-start")).code, 0);
  assert.deepEqual(await lake.run("select * from t order by id"), ["1,2", "2,3"]);
});

Deno.test("copy refuses files that have lost the rows of its last run", async () => {
  await using folder = await jobFolder({ "in/1.csv": "id\n1\n" });
  const path = (name: string) => join(folder.path, name);
  const load = (to: string) => copy(folder.path, ["in/*.csv", to, "--data-dir", `state-${to}`]);
  const targets = ["all.jsonl", "all.parquet"];
  for (const to of targets) await load(to);
  const backup = await read(folder.path, "all.jsonl");
  await Deno.writeTextFile(path("in/2.csv"), "id\n2\n");
  for (const to of targets) assert.equal((await load(to)).code, 0);
  await Deno.writeTextFile(path("all.jsonl"), backup);
  const entries = await Array.fromAsync(Deno.readDir(folder.path));
  const added = entries.find(({ name }) => name.startsWith("all-"));
  await Deno.remove(path(added!.name));
  for (const to of targets) {
    const { code, err } = await load(to);
    assert.equal(code, 1, err);
    assert.match(err, /is smaller than after the last run.* empty it and add --from-start/);
  }
});
