import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder } from "../../support/jobs.ts";
import { testCursor, testNewFiles } from "./increments.ts";
import { openTarget } from "./postgres_target.ts";
import { sqliteTarget } from "./sqlite_target.ts";

Deno.test("copy continues with the new files of a folder, into PostgreSQL", async (t) => {
  await using target = await openTarget();
  await testNewFiles(t, target);
});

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
  const { err } = await copy(folder.path, args);
  assert.match(err, /7799 rows repeat the key of an earlier row/);
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  assert.deepEqual(await run("select month from t"), ["m12"]);
});
