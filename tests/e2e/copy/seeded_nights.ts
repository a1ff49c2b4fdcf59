// Lives through seeded nights of a nightly load. After each one, the database's own client must find exactly the expected rows.

import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { join } from "@std/path";
import { type Rng, seededRng } from "../../../lib/base/rng.ts";
import { jobFolder, printCopy, start, startCopy } from "../../support/jobs.ts";
import type { DatabaseClient } from "./database_clients.ts";
import { pick } from "./seeded_files.ts";

export type World = { readonly client: DatabaseClient; readonly rng: Rng; readonly folder: string };

export type Story = {
  readonly args: readonly string[];
  /** What can happen to the input during a day. */
  readonly events: Readonly<Record<string, () => Promise<unknown>>>;
  /** Adds enough rows for a run to be interrupted between two writes. */
  addMany(): Promise<unknown>;
  targets(): readonly string[];
  onBackup?(): void;
  check(): Promise<void>;
};

/** `once` runs the printed manifest with steps. `both` takes turns in one directory. */
export type Way = "copy" | "once" | "both";

const STEPS = `steps: [{ filter: "record.json.id != null" }, { set: { stepped: "true" } }]`;
const STATE = ["--data-dir", "state"];

const FAULTS = [
  "kill",
  "restore target",
  "pause",
  "restore directory",
  "backup",
  "kill",
  "none",
] as const;

export async function liveNights(
  client: DatabaseClient,
  tell: (world: World) => Promise<Story>,
  seed: number,
  count: number,
  way: Way,
): Promise<void> {
  await using folder = await jobFolder();
  const rng = seededRng(seed);
  const world = { client, rng, folder: folder.path };
  const story = await tell(world);
  if (way !== "copy") await printCopy(folder.path, [...story.args, ...STATE], STEPS);
  let runCount = 0;
  const startRun = () =>
    way === "once" || (way === "both" && runCount++ % 2 === 1)
      ? start(folder.path, STATE)
      : startCopy(folder.path, [...story.args, ...STATE]);
  const log = [`seed ${seed}`];
  let restore = async () => {};
  const state = join(folder.path, "state");
  for (let night = 0; night < count; night++) {
    for (let i = 0; i < 3; i++) {
      const event = pick(rng, Object.keys(story.events));
      log.push(`day ${night}: ${event} ${await story.events[event]!() ?? ""}`);
    }
    // A short run has each fault once.
    const fault = night === 0 ? "backup" : FAULTS[night - 1] ?? pick(rng, FAULTS);
    log.push(`night ${night}: ${fault}`);
    if (fault === "restore target") await restore();
    if (fault === "restore directory") await replaceFolder(state, `${state}.old`);
    if (fault === "kill" || fault === "pause") await story.addMany();
    try {
      if (fault === "kill") log.push(`ended with ${(await run(world, startRun, "SIGKILL")).code}`);
      const { code, out, err } = await run(
        world,
        startRun,
        fault === "pause" ? "SIGSTOP" : undefined,
      );
      log.push(err + out);
      assert.equal(code, 0);
      await story.check();
    } catch (cause) {
      throw new Error(log.join("\n"), { cause });
    }
    if (fault !== "backup") continue;
    restore = await backUp(client, story);
    await replaceFolder(`${state}.old`, state);
    story.onBackup?.();
  }
  await client.run("drop table conveyor_loads");
}

/** Sends the signal soon after one of the first writes. */
async function run(
  { client, rng }: World,
  startRun: () => ReturnType<typeof start>,
  signal?: "SIGKILL" | "SIGSTOP",
) {
  const readHead = () =>
    client.run("select content from conveyor_loads where id = 'head'").then(
      String,
      () => undefined,
    );
  const seen = new Set([undefined, signal && await readHead()]);
  const writes = 1 + Math.floor(3 * rng.next());
  const delayMs = 30 * rng.next();
  const job = startRun();
  await job.close();
  if (signal === undefined) return await job.ended;
  let hasEnded = false;
  const ended = job.child.status.then(() => hasEnded = true);
  while (!hasEnded && seen.add(await readHead()).size < 2 + writes) await delay(10);
  await delay(delayMs);
  // The run can have ended by itself.
  const send = (name: Deno.Signal) => Promise.try(() => job.child.kill(name)).catch(() => {});
  await send(signal);
  await Promise.race([ended, delay(signal === "SIGSTOP" ? 1_000 : 0)]);
  if (signal === "SIGSTOP") await send("SIGCONT");
  return await job.ended;
}

/** Returns the restore. Columns that were added since stay, without values. */
async function backUp(
  { run, columnsOf }: DatabaseClient,
  story: Story,
): Promise<() => Promise<void>> {
  const tables = [...story.targets(), "conveyor_loads"];
  await run(
    tables.map((it) =>
      `drop table if exists old_${it}; create table old_${it} as select * from ${it}`
    ).join(";"),
  );
  return async () => {
    for (const table of story.targets()) {
      if (!tables.includes(table)) await run(`drop table if exists ${table}`);
    }
    for (const table of tables) {
      const columns = await run(columnsOf(`old_${table}`));
      await run(
        `delete from ${table}; insert into ${table} (${columns}) select ${columns} from old_${table}`,
      );
    }
  };
}

async function replaceFolder(path: string, source: string): Promise<void> {
  await Deno.remove(path, { recursive: true }).catch(() => {});
  await cp(source, path, { recursive: true });
}

/** Compares as multisets, and shows only the first difference. */
export function assertSameRows(
  name: string,
  found: readonly unknown[],
  expected: readonly unknown[],
): void {
  const [actual = [], wanted = []] = [found, expected].map((rows) => rows.map(String).sort());
  const at = wanted.findIndex((row, i) => row !== actual[i]);
  assert.deepEqual([name, actual.length, actual[at]], [name, wanted.length, wanted[at]]);
}
