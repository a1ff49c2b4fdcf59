// Nightly copies whose list of loads is in the data directory, has several tables, or has a dead letter.

import assert from "node:assert/strict";
import type { Program } from "../../scripts/program.ts";
import { openFolder } from "./released_jobs.ts";

/** In the folder of a release. Those before 0.7.0 have none. */
export const LISTS_ARCHIVE = "lists.tar.gz";

const FILES_TO_FILE = "copy in/* days.csv --data-dir files";
const TABLE_TO_FILE = "copy shop.db items.csv --table items --cursor id --data-dir table";
const DATABASE = "copy shop.db lake.db --cursor items=id --data-dir database";
const REFUSED = "copy in/* lake.db --into days --data-dir refused";
const DEAD_LETTERS = 3;

export async function fillLists(program: Program): Promise<void> {
  const { path, shop, lake, addFile, expect } = openFolder(program);
  await Deno.mkdir(path("in"));
  await addFile("1.csv", "1,25.03.2026\n2,26.03.2026\n");
  await shop(`create table items (id integer primary key); insert into items values (1), (2);
    create table tags (name text); insert into tags values ('old')`);
  await lake("create table days (id int unique, day date); insert into days values (2, null)");
  for (const command of [FILES_TO_FILE, TABLE_TO_FILE, DATABASE]) await expect(0, command);
  await expect(DEAD_LETTERS, `${REFUSED} --append`);
}

export async function checkLists(program: Program): Promise<void> {
  const { path, shop, lake, addFile, expect } = openFolder(program);
  const linesOf = async (name: string) =>
    (await Deno.readTextFile(path(name))).trim().split(/\r?\n/);
  await Deno.rename(path("in/1.csv"), path("in/renamed.csv"));
  await addFile("3.csv", "3,03.04.2026\n");
  await shop("insert into items values (3); update tags set name = 'new'");
  // A copy that has lost its cursor would bring the first item back.
  await lake("delete from days where id = 2; delete from items where id = 1");
  for (const command of [FILES_TO_FILE, TABLE_TO_FILE, DATABASE, `${REFUSED} --replay`, REFUSED]) {
    await expect(command === DATABASE ? 4 : 0, command);
  }
  const days = ["1,2026-03-25", "2,2026-03-26", "3,2026-04-03"];
  assert.deepEqual(await linesOf("days.csv"), ["id,day", ...days]);
  assert.deepEqual(await lake("select * from days order by id"), days);
  assert.deepEqual(await linesOf("items.csv"), ["id", "1", "2", "3"]);
  assert.deepEqual(await lake("select id from items order by id"), ["2", "3"]);
  assert.deepEqual(await lake("select name from tags"), ["new"]);
}
