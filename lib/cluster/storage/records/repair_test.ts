// A commit that is reported as failed can be on disk. Whenever the node crashes, all or none of it is.

import assert from "node:assert/strict";
import {
  bytes,
  KvRecordDisk,
  reopened,
  text,
} from "../../../../tests/support/storage/record_disks.ts";
import { positionOf } from "./block.ts";
import type { RecordStore, RecordWrite } from "./record_store.ts";

const LETTER = { pipelineId: "p", stageId: "s", position: 1 };

function item(name: string) {
  return { head: bytes(name), state: 1, payload: bytes(name) };
}

function ledger(value: string) {
  return [{ key: "ledger", value: bytes(value) }];
}

async function contentAfterCrash(disk: KvRecordDisk) {
  const { store, items, notes } = await reopened(disk);
  const letters = await store.listDeadLetters({ pipelineId: "p", limit: 10 });
  return {
    items: (await store.read(items.map(({ position }) => position))).map(text),
    letters: letters.map(({ payload }) => text(payload)),
    ledger: notes.ledger,
  };
}

/** Runs `test` on a repaired store that had the item "old" and a dead letter before `failed`. */
async function afterRepair(
  failed: RecordWrite,
  test: (disk: KvRecordDisk, store: RecordStore) => Promise<void>,
): Promise<void> {
  const disk = await KvRecordDisk.make();
  try {
    const { store } = await reopened(disk);
    const deadLetters = [{ ...LETTER, info: bytes("why"), payload: bytes("letter") }];
    await store.write({ items: [item("old")], deadLetters, notes: ledger("before") });
    disk.faults.lostAnswer = true;
    await assert.rejects(store.write(failed), { code: "unavailable" });
    await store.repair();
    await test(disk, store);
  } finally {
    await disk.remove();
  }
}

const REPLAY = { items: [item("letter")], removedDeadLetters: [LETTER], notes: ledger("replayed") };
const REPLAYED = { items: ["old", "letter"], letters: [], ledger: "replayed" };

Deno.test("a crash between a failed replay and its retry loses no dead letter", () =>
  afterRepair(REPLAY, async (disk) => assert.deepEqual(await contentAfterCrash(disk), REPLAYED)));

Deno.test("the retry of a failed replay stores its record once", () =>
  afterRepair(REPLAY, async (disk, store) => {
    await store.write(REPLAY);
    assert.deepEqual([store.deadLetterCounts(), store.deadLetterBytes], [[], 0]);
    assert.deepEqual(await contentAfterCrash(disk), REPLAYED);
  }));

Deno.test("a crash between a failed deletion and its retry keeps the ledger that counts it", () => {
  const stateChanges = [{ position: positionOf(1, 0), state: 0 }];
  return afterRepair({ stateChanges, notes: ledger("finished") }, async (disk) => {
    const expected = { items: [], letters: ["letter"], ledger: "finished" };
    assert.deepEqual(await contentAfterCrash(disk), expected);
  });
});
