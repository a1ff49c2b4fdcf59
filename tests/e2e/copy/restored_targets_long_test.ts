import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { copy, jobFolder, read } from "../../support/jobs.ts";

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

Deno.test("--from-start names the loaded files that an emptied target would lack", async () => {
  await using folder = await jobFolder({ "in/1.csv": "id\n1\n", "in/2.csv": "id\n2\n" });
  const path = (name: string) => join(folder.path, name);
  const load = (...flags: string[]) =>
    copy(folder.path, ["in/*.csv", "out.db", "--into", "t", "--data-dir", "state", ...flags]);
  await load();
  using database = new DatabaseSync(path("out.db"));
  database.exec("delete from t");
  await Deno.rename(path("in/1.csv"), path("1.csv"));
  await Deno.rename(path("in/2.csv"), path("in/renamed.csv"));
  const { code, err } = await load("--from-start");
  assert.match(err, /t would lack the rows of loaded files that are gone: 1.csv; .* --append/);
  assert.equal(code, 1);
  assert.equal((await load("--from-start", "--append")).code, 0);
  assert.deepEqual(database.prepare("select id from t").all().flatMap(Object.values), [2]);
});
