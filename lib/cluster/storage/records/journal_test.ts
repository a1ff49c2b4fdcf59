import assert from "node:assert/strict";
import { bytes, KvRecordDisk, reopened } from "../../../../tests/support/storage/record_disks.ts";
import type { RecordStore, RecordWrite } from "./record_store.ts";

const OLD_ITEMS = 3;

function itemsOf(count: number, headBytes: number, payloadBytes: number) {
  const item = { head: new Uint8Array(headBytes), state: 1, payload: new Uint8Array(payloadBytes) };
  return Array.from({ length: count }, () => item);
}

function deadLettersOf(count: number, name: string) {
  const letter = { pipelineId: name, stageId: name, info: bytes("why"), payload: bytes("what") };
  return Array.from({ length: count }, (_, i) => ({ ...letter, position: i + 1 }));
}

/** Each exceeds another limit of an atomic operation. */
const LARGE_WRITES: Readonly<Record<string, RecordWrite>> = {
  "large payloads": { items: itemsOf(200, 10, 10_000) },
  "many heads": { items: itemsOf(20_000, 80, 1) },
  "many dead letters": { deadLetters: deadLettersOf(1_000, "p") },
  "long keys": { deadLetters: deadLettersOf(300, "p".repeat(256)) },
};

/** Opens the store again, and describes what it has. */
async function contentOf(disk: KvRecordDisk) {
  const { store, items, notes } = await reopened(disk);
  const payloads = await store.read(items.map(({ position }) => position));
  assert.ok(!payloads.includes(undefined), "a payload is damaged");
  return {
    items: items.length,
    changed: items.filter(({ state }) => state === 2).length,
    deadLetters: store.deadLetterCounts()[0]?.count ?? 0,
    ledger: notes.ledger,
  };
}

const BEFORE = { items: OLD_ITEMS, changed: 0, deadLetters: 0, ledger: "before" };

/** Runs `test` after a write that fails after 0, 1, 2 … commits, until the write succeeds. */
async function afterEachCommit(
  large: RecordWrite,
  test: (disk: KvRecordDisk, store: RecordStore, isComplete: boolean) => Promise<void>,
): Promise<void> {
  let isComplete = false;
  for (let commits = 0; !isComplete; commits++) {
    assert.ok(commits < 30, "the write never succeeds");
    const disk = await KvRecordDisk.make();
    try {
      const { store } = await reopened(disk);
      const ledger = (value: string) => [{ key: "ledger", value: bytes(value) }];
      const old = await store.write({
        items: itemsOf(OLD_ITEMS, 1, 40_000),
        notes: ledger("before"),
      });
      const stateChanges = old.map((position) => ({ position, state: 2 }));
      disk.faults.commitsLeft = commits;
      isComplete = await store.write({ ...large, notes: ledger("after"), stateChanges })
        .then(() => true, () => false);
      assert.ok(!isComplete || commits > 1, "the write is not large");
      disk.faults.commitsLeft = Infinity;
      await test(disk, store, isComplete);
    } finally {
      await disk.remove();
    }
  }
}

for (const [name, large] of Object.entries(LARGE_WRITES)) {
  const after = {
    items: OLD_ITEMS + (large.items?.length ?? 0),
    changed: OLD_ITEMS,
    deadLetters: large.deadLetters?.length ?? 0,
    ledger: "after",
  };

  Deno.test(`a crash leaves all or nothing of a write with ${name}`, () =>
    afterEachCommit(large, async (disk, _, isComplete) => {
      const content = await contentOf(disk);
      assert.deepEqual(content, isComplete || content.ledger === "after" ? after : BEFORE);
      // The journal is not applied once more over later writes.
      await (await reopened(disk)).store.write({
        notes: [{ key: "ledger", value: bytes("later") }],
      });
      assert.deepEqual(await contentOf(disk), { ...content, ledger: "later" });
    }));

  Deno.test(`a repair reverts a write with ${name} for good`, () =>
    afterEachCommit(large, async (disk, store, isComplete) => {
      if (isComplete) return;
      await store.repair();
      assert.equal(store.deadLetterBytes, 0);
      assert.deepEqual(await contentOf(disk), BEFORE);
    }));
}
