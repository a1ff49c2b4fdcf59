import assert from "node:assert/strict";
import { join } from "@std/path";
import { withFolder } from "../../steps/fixtures_test.ts";
import { KEY_BYTES } from "../../steps/mod.ts";
import type { Slice } from "../buffer/mod.ts";
import { ENTRY_BYTES } from "./key_entries.ts";
import { KeyFiles } from "./key_files.ts";
import { OpenBatches } from "./open_batches.ts";
import { StageKeys } from "./stage_keys.ts";

const OWNER = { pipeline: "p", createdRevision: 1, scope: "s", origin: 1 };

async function open(folder: string, maxKeys = 100) {
  const batches = new OpenBatches();
  const files = await KeyFiles.open(folder);
  const limits = { withinMs: 1_000, maxKeys };
  const keys = new StageKeys({ ...limits, files, owner: OWNER, batches, onPending() {} });
  /** Returns the batch in which records with these ids have passed the step. */
  const pass = (...ids: number[]) => {
    const log = { hasMoved: false, isCurrent: () => !log.hasMoved };
    const ticket = batches.add({ log } as unknown as Slice);
    for (const id of ids) keys.add(new Uint8Array(KEY_BYTES).fill(id), 5, id);
    keys.endCall();
    return { ticket, log };
  };
  return { keys, pass };
}

async function readStored(folder: string): Promise<number[]> {
  const ids: number[] = [];
  await (await open(folder)).keys.readNew((_key, _seenAt, id) => ids.push(id));
  return ids;
}

Deno.test("a key is stored only when its record is finished, and is no dead letter", () =>
  withFolder(async (folder) => {
    const { keys, pass } = await open(folder);
    const first = pass(1, 2).ticket;
    await keys.store(0);
    assert.deepEqual(await readStored(folder), []);
    keys.onDeadLetter(2);
    first.close(true);
    pass(3).ticket.close();
    const moved = pass(4);
    moved.ticket.hold();
    moved.log.hasMoved = true;
    const held = pass(5).ticket;
    held.hold();
    await keys.store(0);
    assert.deepEqual(await readStored(folder), [1]);
    held.close(true);
    await keys.store(0);
    assert.deepEqual([await readStored(folder), keys.hasPending], [[1, 5], false]);
  }));

Deno.test("a damaged key is skipped, and a batch that never ends holds a bounded number", () =>
  withFolder(async (folder) => {
    const { keys, pass } = await open(folder, 3);
    const stuck = pass(1).ticket;
    for (const id of [2, 3, 4, 5]) pass(id).ticket.close(true);
    stuck.close(true);
    const file = await keys.store(0);
    assert.deepEqual([await readStored(folder), keys.isFileFull], [[3, 4, 5], true]);
    const path = join(folder, file!.name);
    const bytes = await Deno.readFile(path);
    bytes[ENTRY_BYTES]!++;
    await Deno.writeFile(path, bytes.subarray(0, -1));
    assert.deepEqual(await readStored(folder), [3]);
  }));
