// Nights of jobs without a data directory, which read a whole database each time.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { DatabaseClient } from "../../copy/database_clients.ts";
import {
  assertNoOtherColumns,
  assertTable,
  compareTable,
  readColumns,
  readTable,
} from "../comparison.ts";
import { type TableEvent, TableHistory } from "../histories/tables.ts";
import { type Contents, expectTable, MASK_FLAGS, MASK_SECRET } from "../model.ts";
import { Jobs } from "./jobs.ts";
import { type JobRun, runLogged } from "./run.ts";

export type WholeMode = keyof typeof MODES;

/** Only a sync changes the types and the key of a target's table. */
const REDEFINITIONS: readonly TableEvent[] = ["swap columns", "retype", "change key"];

const MODES = {
  copy: { flags: [], without: [] },
  replace: { flags: ["--replace"], without: REDEFINITIONS },
  key: { flags: ["--key=id"], without: REDEFINITIONS },
  sync: { flags: ["--sync"], without: [] },
  masked: { flags: ["--sync", ...MASK_FLAGS], without: [] },
} as const;

export async function runWhole(
  run: JobRun,
  mode: WholeMode,
  source: DatabaseClient,
): Promise<void> {
  const { random, target, log } = run;
  const { flags, without } = MODES[mode];
  const isSync = mode === "sync" || mode === "masked";
  const history = new TableHistory(random, source, { targets: [target.dialect], without });
  await runLogged(run, source, history.setUp());
  await Deno.writeTextFile(join(run.folder, "secret"), MASK_SECRET);
  const jobs = await Jobs.prepare(run, [source.location, target.location, ...flags], false);
  // The model keeps the tables that the source has lost, since no job may touch them.
  const model = new Map<string, Contents>();
  for (let night = 0; night <= run.length; night++) {
    log.push(`== night ${night}`);
    const isKilled = night % 2 === 0 && night > 0 && (isSync || mode === "replace");
    if (mode === "copy") {
      for (const name of model.keys()) await target.run(`drop table ${name}`);
      model.clear();
    }
    if (night > 0 && isSync) {
      log.push("in the target:");
      const shape = random.pick(history.shapes);
      await runLogged(run, target, [history.editTarget(shape)]);
      // The edit stays if the source renames the table before the next job.
      model.set(shape.name, await readTable(target, shape));
      log.push("in the source:");
    }
    const before = isKilled
      ? await Promise.all(history.shapes.map((it) => readTable(target, it)))
      : [];
    if (night > 0) await passDay(run, source, history);
    const inputs = await Promise.all(history.shapes.map((it) => readTable(source, it)));
    const tables = inputs.map((it) => expectTable(mode, model.get(it.name)?.rows ?? [], it));
    for (const table of tables) model.set(table.name, table);
    if (isKilled) {
      await jobs.killLate();
      for (const table of tables) {
        await assertOldOrNew(target, before.find((it) => it.name === table.name), table);
      }
    }
    await jobs.finish();
    await Promise.all([...model.values()].map(async (table) => {
      await assertTable(target, table);
    }));
    if (isSync || mode === "copy") {
      await Promise.all(tables.map((it) => assertNoOtherColumns(target, it)));
    }
  }
}

async function passDay(run: JobRun, source: DatabaseClient, history: TableHistory): Promise<void> {
  const events = ["change", "change", "change", "change", "migrate", "migrate"] as const;
  for (const event of run.random.shuffle(events)) await runLogged(run, source, history[event]());
}

/** MySQL commits a migration apart from the rows, so only the unchanged columns count. */
async function assertOldOrNew(
  target: DatabaseClient,
  before: Contents | undefined,
  after: Contents,
): Promise<void> {
  if (before === undefined && (await readColumns(target, after.name)).length === 0) return;
  const old = before ?? { ...after, rows: [] };
  const columns = after.columns.filter(({ name, type }) =>
    old.columns.some((it) => it.name === name && it.type === type)
  );
  // The commit of the killed job can still arrive, so the old rows are compared first.
  const fromOld = await compareTable(target, { ...old, columns });
  if (fromOld === undefined) return;
  const fromNew = await compareTable(target, { ...after, columns });
  if (fromNew === undefined) return;
  assert.fail(
    `a killed job has left neither the old rows nor the new ones\n${fromOld}\n${fromNew}`,
  );
}
