import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { copy, jobFolder, read } from "../../support/jobs.ts";

Deno.test("copy writes a sheet per table, also for an empty one, and never appends to it", async () => {
  await using folder = await jobFolder();
  const database = new DatabaseSync(`${folder.path}/shop.db`);
  database.exec(`create table "a/b" (id integer); create table orders (id integer, zip text);
    insert into orders values (1, '01067')`);
  database.close();
  const written = await copy(folder.path, ["shop.db", "all.xlsx"]);
  assert.equal(written.code, 0, written.err);
  const appended = await copy(folder.path, ["shop.db", "all.xlsx", "--append"]);
  assert.match(appended.err, /^TO: a workbook cannot be appended to; use --replace/);
  await copy(folder.path, ["all.xlsx", "out/*.csv"]);
  assert.equal(await read(folder.path, "out/a_b.csv"), "id\n");
  assert.equal(await read(folder.path, "out/orders.csv"), "id,zip\n1,01067\n");
  await copy(folder.path, [
    "out/orders.csv",
    "all.xlsx",
    "--into",
    "Notes",
    "--replace",
    "--write",
    "dropSheets=true",
  ]);
  const replaced = await copy(folder.path, ["shop.db", "all.xlsx", "--replace"]);
  assert.match(replaced.err, /would lose these sheets: Notes; .*\n.*--write dropSheets=true/);
  assert.equal((await copy(folder.path, ["all.xlsx", "-", "--sheet", "Notes"])).code, 0);
});

Deno.test("a .json file gets a list, unless the command asks for lines", async () => {
  await using folder = await jobFolder({ "in.csv": "id\n1\n" });
  await copy(folder.path, ["in.csv", "list.json"]);
  assert.deepEqual(JSON.parse(await read(folder.path, "list.json")), [{ id: 1 }]);
  await copy(folder.path, ["in.csv", "lines.json", "--append", "--write", "format=jsonl"]);
  assert.equal(await read(folder.path, "lines.json"), '{"id":1}\n');
});
