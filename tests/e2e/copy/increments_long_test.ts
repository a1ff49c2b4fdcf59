import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder, once, writeManifest } from "../../support/jobs.ts";
import { testCursor } from "./increments.ts";
import { sqliteTarget } from "./sqlite_target.ts";

Deno.test("copy continues after a cursor of SQLite", async (t) => {
  await using folder = await jobFolder();
  await testCursor(t, sqliteTarget(join(folder.path, "shop.db")));
});

Deno.test("with a data directory, the last file by name wins, and repeated keys are counted", async () => {
  const months = Array.from({ length: 12 }, (_, i) => String(i + 1).padStart(2, "0"));
  // The first files are the largest, so they would end last.
  const fileOf = (month: string) =>
    `id,month\n${`1,m${month}\n`.repeat(1300 - 100 * Number(month))}`;
  await using folder = await jobFolder(
    Object.fromEntries(months.map((month) => [`2026-${month}.csv`, fileOf(month)])),
  );
  const args = ["2026-*.csv", "shop.db", "--into", "t", "--key", "id", "--data-dir", "state"];
  const { code, out, err } = await copy(folder.path, [...args, "-o", "json"]);
  assert.equal(code, 0, err);
  assert.match(out, /"repeatedKeys": ?7788\b/);
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  assert.deepEqual(await run("select month from t"), ["m12"]);
});

Deno.test("once with a cursor refuses a twin of a column, as copy does", async () => {
  await using folder = await jobFolder();
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  await run(`create table a (id int primary key, unitPrice int); insert into a values (1, 5);
    create table b (id int, unit_price int)`);
  await writeManifest(
    folder.path,
    `source: { sqlite: { path: shop.db, table: a, cursor: [id] } },
    sink: { sqlite: { path: shop.db, table: b, create: true } }`,
  );
  const { code, err } = await once(folder.path, ["--data-dir", "state"]);
  assert.match(err, /has the column "unit_price", but the input has "unitPrice"/);
  assert.deepEqual([code, await run("select * from b")], [1, []]);
});
