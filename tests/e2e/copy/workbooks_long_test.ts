import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { rowsOf, workbookOf } from "../../../lib/formats/xlsx/fixtures_test.ts";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { sqliteTarget } from "./sqlite_target.ts";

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

Deno.test("a replacement is refused if a blank sheet would leave its table stale", async () => {
  await using folder = await jobFolder();
  const { run } = sqliteTarget(`${folder.path}/shop.db`);
  const load = async (sheets: Record<string, string>, ...flags: string[]) => {
    await Deno.writeFile(`${folder.path}/book.xlsx`, workbookOf(sheets));
    return await copy(folder.path, ["book.xlsx", "shop.db", "--replace", ...flags]);
  };
  const rows = (id: number) => rowsOf(["id"], [id]);
  const ids = () => run("select id from Orders union all select id from Returns");
  assert.equal((await load({ Orders: rows(1), Returns: rows(2), Sheet3: "" })).code, 0);

  const blank = { Orders: rows(3), Returns: "" };
  const refused = await load(blank);
  assert.equal(refused.code, 1, refused.err);
  assert.match(refused.err, /sheet "Returns" of \S*book.xlsx is blank, so its rows cannot be/);
  assert.deepEqual(await ids(), ["1", "2"]);

  assert.equal((await load(blank, "--exclude", "Returns")).code, 0);
  assert.deepEqual(await ids(), ["3", "2"]);
  assert.equal((await load({ Orders: rows(4), Returns: rowsOf(["id"]) })).code, 0);
  assert.deepEqual(await ids(), ["4"]);
});

Deno.test("a .json file gets a list, unless the command asks for lines", async () => {
  await using folder = await jobFolder({ "in.csv": "id\n1\n" });
  await copy(folder.path, ["in.csv", "list.json"]);
  assert.deepEqual(JSON.parse(await read(folder.path, "list.json")), [{ id: 1 }]);
  await copy(folder.path, ["in.csv", "lines.json", "--append", "--write", "format=jsonl"]);
  assert.equal(await read(folder.path, "lines.json"), '{"id":1}\n');
});
