// The data directories of jobs that a release has run, with their inputs and targets.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { sqliteTarget } from "../e2e/copy/sqlite_target.ts";
import { writeManifest } from "../support/jobs.ts";
import { runIn } from "./release.ts";

/** In the folder of a release. Those before 0.5.0 have none. */
export const JOBS_ARCHIVE = "jobs.tar.gz";

const ONCE = "once -f job.yaml --data-dir once --timeout 2s";
const COPY_FILES = "copy in/ lake.db --into sales --data-dir files";
const COPY_TABLE = "copy shop.db lake.db --table items --cursor version --key id --data-dir table";

const SPEC = `source: { file: { path: "in/*.csv", detectTypes: true } },
  steps: [{ dedupe: { key: record.json.id, within: 36500d } }],
  sinks: [
    { sqlite: { path: lake.db, table: first, create: true } },
    { sqlite: { path: lake.db, table: second, create: true, exactlyOnce: true } }
  ]`;

type Folder = Record<"shop" | "lake", (statements: string) => Promise<string[]>> & {
  path(name: string): string;
  addFile(name: string, rows: string): Promise<void>;
  expect(code: number, command: string): Promise<string>;
};

export function openFolder(program: Program): Folder {
  const path = (name: string) => join(program.cwd, name);
  return {
    path,
    shop: sqliteTarget(path("shop.db")).run,
    lake: sqliteTarget(path("lake.db")).run,
    addFile: (name: string, rows: string) =>
      Deno.writeTextFile(path(`in/${name}`), `id,day\n${rows}`),
    async expect(expected: number, command: string) {
      const { code, stdout, stderr } = await runIn(program, ...command.split(" "));
      assert.equal(code, expected, stdout + stderr);
      return stderr;
    },
  };
}

/** The last run of `once` fails in its second sink, so that a record waits. */
export async function fillJobs(program: Program, canContinueCopies: boolean): Promise<void> {
  const { path, shop, lake, addFile, expect } = openFolder(program);
  await Deno.mkdir(path("in"));
  await writeManifest(program.cwd, SPEC);
  await addFile("1.csv", "1,25.03.2026\n");
  await expect(0, ONCE);
  await lake("create trigger broken before insert on second begin delete from absent; end");
  await addFile("2.csv", "2,26.03.2026\n");
  await expect(1, ONCE);
  await lake("drop trigger broken");
  assert.deepEqual(await lake("select id from first"), ["1", "2"]);
  if (!canContinueCopies) return;
  await shop("create table items (id int, version int); insert into items values (1, 1), (2, 2)");
  await expect(0, COPY_FILES);
  await expect(0, COPY_TABLE);
}

/** With `startsIdle`, the first run of this version has no new file. */
export async function checkJobs(program: Program, startsIdle: boolean): Promise<void> {
  const { path, shop, lake, addFile, expect } = openFolder(program);
  const rowsOf = (table: string) => lake(`select * from ${table} order by 1, 2`);
  if (startsIdle) await expect(0, ONCE);
  // Only the earlier files show which number is the day.
  await addFile("3.csv", "1,01.04.2026\n3,03.04.2026\n");
  await expect(0, ONCE);
  const days = ["1,2026-03-25", "2,2026-03-26", "3,2026-04-03"];
  assert.deepEqual(await rowsOf("first"), days);
  assert.deepEqual(await rowsOf("second"), days);
  if (!existsSync(path("files"))) return;
  await expect(0, COPY_FILES);
  assert.deepEqual(await rowsOf("sales"), days.toSpliced(1, 0, "1,2026-04-01"));
  await shop("update items set version = 3 where id = 1");
  await lake("delete from items where id = 2");
  assert.match(await expect(4, COPY_TABLE), /from 2 to 1 rows/);
  assert.deepEqual(await rowsOf("items"), ["1,3"]);
}
