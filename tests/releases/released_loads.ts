// The lists of loads that `once` keeps, and the tables that a sync has created.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Program } from "../../scripts/program.ts";
import { sqliteTarget } from "../e2e/copy/sqlite_target.ts";
import { writeManifest } from "../support/jobs.ts";
import { openFolder } from "./released_jobs.ts";

/** In the folder of a release. Those before 0.8.0 have none. */
export const LOADS_ARCHIVE = "loads.tar.gz";

/** The list of `files` and `tables` is in their target, and that of `both` in its directory. */
const JOBS: Readonly<Record<string, string>> = {
  files: `source: { file: { path: "in/*", detectTypes: true } },
    sink: { sqlite: { path: lake.db, table: days, create: true } }`,
  tables:
    `source: { sqlite: { path: shop.db, tables: [events], cursors: [{ table: events, columns: [id] }] } },
    sink: { sqlite: { path: lake.db, table: "\${record.metadata.table}", create: true } }`,
  both: `source: { sqlite: { path: shop.db, table: events, cursor: [id] } },
    sinks: [{ sqlite: { path: lake.db, table: both, create: true } }, { file: both.jsonl }]`,
};
const SYNC = "copy shop.db synced.db --sync --cursor events=id --data-dir sync";

/** Returns what the jobs have printed. */
async function runAll(program: Program): Promise<string> {
  const commands = Object.keys(JOBS).map((name) => `once -f ${name}.yaml --data-dir ${name}`);
  let printed = "";
  for (const command of [...commands, SYNC]) {
    printed += await openFolder(program).expect(0, command);
  }
  return printed;
}

export async function fillLoads(program: Program): Promise<void> {
  const { path, shop, addFile } = openFolder(program);
  await Deno.mkdir(path("in"));
  await addFile("1.csv", "1,25.03.2026\n");
  await addFile("2.csv", "2,26.03.2026\n");
  await shop(`create table events (id integer primary key, day int not null);
    insert into events values (1, 1), (2, 2);
    create table users (id integer primary key, name text); insert into users values (1, 'ann')`);
  for (const [name, spec] of Object.entries(JOBS)) await writeManifest(program.cwd, spec, name);
  await runAll(program);
}

export async function checkLoads(program: Program): Promise<void> {
  const { path, shop, lake, addFile } = openFolder(program);
  const synced = sqliteTarget(path("synced.db")).run;
  await Deno.writeFile(path("in/1.csv.gz"), gzipSync(await Deno.readFile(path("in/1.csv"))));
  await Deno.remove(path("in/1.csv"));
  await addFile("2.csv", "2,26.03.2026\n3,03.04.2026\n");
  await shop("insert into events values (3, 3); alter table users rename name to login");
  // A sync that has lost its cursor would undo this.
  await synced("update events set day = 0 where id = 1");
  assert.doesNotMatch(await runAll(program), /warning/);
  assert.deepEqual(await lake("select * from days order by id"), [
    "1,2026-03-25",
    "2,2026-03-26",
    "3,2026-04-03",
  ]);
  for (const table of ["events", "both"]) {
    assert.deepEqual(await lake(`select id from ${table} order by id`), ["1", "2", "3"], table);
  }
  assert.equal((await Deno.readTextFile(path("both.jsonl"))).trim().split("\n").length, 3);
  assert.deepEqual(await synced("select * from events order by id"), ["1,0", "2,2", "3,3"]);
  // Only a table that is marked as created follows a migration.
  assert.deepEqual(await synced("select name from pragma_table_info('users')"), ["id", "login"]);
}
