// What `once --data-dir` does with one table or query whose manifest has no load checks.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { jobFolder, once, read, writeManifest } from "../support/jobs.ts";
import { openTarget } from "./copy/postgres_target.ts";
import { sqliteTarget } from "./copy/sqlite_target.ts";

async function runJob(folder: string, name: string, source: object): Promise<string> {
  await writeManifest(folder, `source: ${JSON.stringify(source)}, sink: { file: ${name}.jsonl }`);
  const { code, err } = await once(folder, ["--data-dir", name]);
  return `${code} ${err}`;
}

Deno.test("a job reads future times unless it follows, and refuses repeated cursors", async () => {
  await using folder = await jobFolder();
  await using database = await openTarget();
  const { location: url, run } = database;
  await run(
    "create table t (id int primary key, at date); insert into t values (1, '2999-01-01'), (2, '2999-01-01')",
  );
  const query = "select id, at, row(id) as r from t for share";
  assert.match(
    await runJob(folder.path, "a", {
      postgres: { url, query, cursor: ["at", "id"], follow: false },
    }),
    /^0 /,
  );
  assert.match(
    await read(folder.path, "a.jsonl"),
    /^{"id":1,"at":"2999-01-01","r":{"f1":1}}\n{"id":2,/,
  );
  assert.match(
    await runJob(folder.path, "b", { postgres: { url, query, cursor: ["at"], follow: false } }),
    /^1 .*several rows have the same at/s,
  );
});

Deno.test("a large table of SQLite gets a warning if its cursor has no index", async () => {
  await using folder = await jobFolder();
  const { run } = sqliteTarget(join(folder.path, "shop.db"));
  await run(`create table t (id integer primary key, v int);
    with n (i) as (select 1 union all select i + 1 from n limit 10001) insert into t select i, i from n`);
  const source = { sqlite: { path: "shop.db", table: "t", cursor: ["v"] } };
  assert.match(await runJob(folder.path, "a", source), /^0 .*has no index/s);
  await run("create index v on t (v)");
  assert.doesNotMatch(await runJob(folder.path, "a", source), /has no index/);
});
