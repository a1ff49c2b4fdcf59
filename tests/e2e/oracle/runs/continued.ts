// Nights of jobs that continue by a data directory, under kills, pauses and restores.

import assert from "node:assert/strict";
import { cp, rm } from "node:fs/promises";
import { join } from "@std/path";
import type { DatabaseClient } from "../../copy/database_clients.ts";
import { assertTable, readTable } from "../comparison.ts";
import { FolderHistory } from "../histories/folder.ts";
import { CURSOR_FLAGS, TableHistory } from "../histories/tables.ts";
import { type Contents, expectTable } from "../model.ts";
import { DATA_DIR, Jobs } from "./jobs.ts";
import { type JobRun, runLogged } from "./run.ts";

type Input = {
  readonly mode: "files" | "cursor";
  readonly args: readonly string[];
  passDay(endsWithRestore: boolean): Promise<void>;
  addMany(): Promise<void>;
  /** Returns the tables under their names in the target. */
  read(): Promise<Contents[]>;
  listBadFiles?(): readonly string[];
  noteBackup?(): void;
};

/** The first nights have these in order, so a short run has each fault once. */
const FAULTS = [
  "backup",
  "kill",
  "restore target",
  "pause",
  "restore directory",
  "backup",
  "kill",
  "none",
] as const;

export async function runFiles(run: JobRun): Promise<void> {
  const history = new FolderHistory(run.random, join(run.folder, "in"));
  await history.setUp();
  await runNights(run, {
    mode: "files",
    args: ["in/*", run.target.location, "--into", history.contents.name],
    async passDay(endsWithRestore) {
      history.startDay(endsWithRestore);
      await history.completeUploads();
      for (let i = 0; i < 3; i++) run.log.push(await history.change());
    },
    addMany: () => history.addMany(),
    read: () => Promise.resolve([history.contents]),
    listBadFiles: () => history.badFiles,
    noteBackup: () => history.noteBackup(),
  });
}

/** `source` can be the target. */
export async function runCursors(run: JobRun, source: DatabaseClient): Promise<void> {
  const { random, target } = run;
  const history = new TableHistory(random, source, {
    targets: [target.dialect],
    without: ["swap columns", "retype", "widen", "change key"],
    hasCursors: true,
  });
  await runLogged(run, source, history.setUp());
  const tables = ["--table=src_*", "--into=to_${record.metadata.table}"];
  await runNights(run, {
    mode: "cursor",
    args: [source.location, target.location, ...tables, ...CURSOR_FLAGS],
    async passDay() {
      for (let i = 0; i < 5; i++) {
        await runLogged(run, source, random.chance(0.25) ? history.migrate() : history.change());
      }
    },
    addMany: () => runLogged(run, source, history.addMany()),
    async read() {
      const inputs = await Promise.all(history.shapes.map((it) => readTable(source, it)));
      return inputs.map((it) => ({ ...it, name: `to_${it.name}` }));
    },
  });
}

async function runNights(run: JobRun, input: Input): Promise<void> {
  const { random, target, log } = run;
  const jobs = await Jobs.prepare(run, input.args, true);
  const directory = join(run.folder, DATA_DIR);
  let model = new Map<string, Contents>();
  let backup = model;
  for (let night = 0; night < run.length; night++) {
    const fault = FAULTS[night] ?? random.pick(FAULTS.slice(1));
    log.push(`== night ${night}: ${fault}`);
    await input.passDay(fault === "restore target");
    if (fault === "restore target") {
      await restoreTables(target, [...backup.keys()], [...model.keys()]);
      model = new Map(backup);
    }
    if (fault === "restore directory") await replaceFolder(directory, `${directory}.old`);
    if (fault === "kill" || fault === "pause") await input.addMany();
    if (fault === "kill") await jobs.killAfterWrite();
    const badFiles = input.listBadFiles?.() ?? [];
    const code = badFiles.length > 0 ? 1 : 0;
    const { err } = await (fault === "pause" ? jobs.pauseAfterWrite(code) : jobs.finish(code));
    for (const name of badFiles) assert(err.includes(name), `the job names the bad file ${name}`);
    for (const table of await input.read()) {
      model.set(table.name, expectTable(input.mode, model.get(table.name)?.rows ?? [], table));
    }
    await Promise.all([...model.values()].map((it) => assertTable(target, it)));
    if (fault !== "backup") continue;
    await backUpTables(target, [...model.keys()]);
    await replaceFolder(`${directory}.old`, directory);
    backup = new Map(model);
    input.noteBackup?.();
  }
}

async function backUpTables(client: DatabaseClient, tables: readonly string[]): Promise<void> {
  const statements = [...tables, "conveyor_loads"].map((it) =>
    `drop table if exists old_${it}; create table old_${it} as select * from ${it}`
  );
  await client.run(statements.join(";"));
}

/** Columns that were added since the backup stay, without values. */
async function restoreTables(
  client: DatabaseClient,
  saved: readonly string[],
  current: readonly string[],
): Promise<void> {
  for (const table of current) {
    if (!saved.includes(table)) await client.run(`drop table if exists ${table}`);
  }
  for (const table of [...saved, "conveyor_loads"]) {
    const columns = await client.run(client.columnsOf(`old_${table}`));
    await client.run(
      `delete from ${table}; insert into ${table} (${columns}) select ${columns} from old_${table}`,
    );
  }
}

async function replaceFolder(path: string, source: string): Promise<void> {
  await rm(path, { recursive: true, force: true });
  await cp(source, path, { recursive: true });
}
