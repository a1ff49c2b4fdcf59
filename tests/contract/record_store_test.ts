/** The contract of record stores, for Deno KV and for memory. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { RECORD_LIMITS } from "../../lib/base/mod.ts";
import type {
  NewDeadLetter,
  NewItem,
  PackedItems,
  RecordStore,
} from "../../lib/cluster/storage/mod.ts";
import {
  bytes,
  type RecordDisk,
  reopened,
  testOnEveryRecordDisk,
  text,
} from "../support/storage/record_disks.ts";

const item = (name: string, payload = `payload of ${name}`, state = 1): NewItem => ({
  head: bytes(name),
  state,
  payload: bytes(payload),
});

const names = (count: number) => Array.from({ length: count }, (_, i) => `item ${i}`);

async function fresh(disk: RecordDisk): Promise<RecordStore> {
  return (await reopened(disk)).store;
}

async function payloads(store: RecordStore, positions: readonly number[]): Promise<string[]> {
  return (await store.read(positions)).map(text);
}

testOnEveryRecordDisk("a new store is empty", async (disk) => {
  const { store, items, notes } = await reopened(disk);
  assert.deepEqual([items, notes, store.deadLetterCounts(), store.failed], [[], {}, [], false]);
  assert.deepEqual(await store.write({}), []);
});

testOnEveryRecordDisk(
  "recovers items in order with head and state, and reads their payloads",
  async (disk) => {
    const store = await fresh(disk);
    const written = names(3_000);
    const positions = await store.write({
      items: written.map((name, i) => item(name, name, i + 1)),
    });
    assert.deepEqual(positions, [...positions].sort((a, b) => a - b));
    assert.equal(new Set(positions).size, 3_000);
    assert.deepEqual(await payloads(store, positions), written);
    const again = await reopened(disk);
    assert.deepEqual(
      again.items,
      written.map((name, i) => ({
        position: positions[i],
        head: name,
        state: i + 1,
        bytes: name.length,
      })),
    );
    assert.deepEqual(await payloads(again.store, [...positions].reverse()), [...written].reverse());
  },
);

/** Items whose payloads are adjacent, as in a pushed batch. */
function packed(lengths: readonly number[], state: number, seed: number): PackedItems {
  const whole = new Uint8Array(lengths.reduce((sum, length) => sum + length, 0))
    .map((_, i) => i * 31 + seed);
  const at = (index: number) => lengths.slice(0, index).reduce((sum, length) => sum + length, 0);
  return {
    length: lengths.length,
    state,
    headBytes: (i) => `head ${i}`.length,
    copyHead: (i, target, to) => target.set(bytes(`head ${i}`), to),
    payloadBytes: (i) => lengths[i] ?? 0,
    copyPayload: (i, target, to) =>
      target.set(whole.subarray(at(i), at(i) + (lengths[i] ?? 0)), to),
  };
}

testOnEveryRecordDisk("packed items are stored after the other items of a write", async (disk) => {
  const store = await fresh(disk);
  const lengths = [3, 0, 61_440, 61_441, 5, 30_000, 30_000, 30_000, ...Array(1_500).fill(7)];
  const two = [packed(lengths, 4, 1), packed([2, 70_000, 2], 5, 2)];
  const [first, second] = await Promise.all([
    store.write({ items: [item("a"), item("b")], packed: two }),
    store.write({ packed: [packed([9], 6, 3)], items: [item("c")] }),
  ]);
  assert.equal(first.length, 2 + lengths.length + 3);
  const written = [...first, ...second];
  assert.deepEqual(written, [...written].sort((a, b) => a - b));
  const expected = two.flatMap((pack) =>
    Array.from({ length: pack.length }, (_, i) => {
      const payload = new Uint8Array(pack.payloadBytes(i));
      pack.copyPayload(i, payload, 0);
      return Buffer.from(payload);
    })
  );
  const { store: again, items } = await reopened(disk);
  assert.deepEqual(items.map(({ position }) => position), written);
  assert.deepEqual(items.slice(0, 3).map(({ head, state }) => [head, state]), [
    ["a", 1],
    ["b", 1],
    ["head 0", 4],
  ]);
  assert.deepEqual(items.slice(-2).map(({ head, state }) => [head, state]), [
    ["c", 1],
    ["head 0", 6],
  ]);
  for (const one of [store, again]) {
    const payloads = (await one.read(first)).map((payload) => Buffer.from(payload ?? []));
    assert.deepEqual(payloads.slice(2), expected);
  }
});

testOnEveryRecordDisk("stores payloads of all sizes", async (disk) => {
  const store = await fresh(disk);
  const sizes = [0, 1, 61_439, 61_440, 61_441, 122_880, 1_000_000, RECORD_LIMITS.payloadBytes];
  const items = sizes.map((size, i) => ({
    head: bytes(`${i}`),
    state: 1,
    payload: new Uint8Array(size).map((_, at) => at * 7 + i),
  }));
  const positions = await store.write({ items });
  for (const from of [() => store, async () => (await reopened(disk)).store]) {
    const found = await (await from()).read(positions);
    found.forEach((payload, i) => {
      assert.equal(Buffer.compare(payload ?? bytes("damaged"), items[i]?.payload ?? bytes("")), 0);
    });
  }
});

testOnEveryRecordDisk("concurrent writes are stored in the order of the calls", async (disk) => {
  const store = await fresh(disk);
  const results = await Promise.all(names(500).map((name) => store.write({ items: [item(name)] })));
  const positions = results.flat();
  assert.deepEqual(positions, [...positions].sort((a, b) => a - b));
  assert.deepEqual((await reopened(disk)).items.map(({ head }) => head), names(500));
});

testOnEveryRecordDisk(
  "an item is deleted when its state becomes 0",
  async (disk) => {
    const store = await fresh(disk);
    const positions = await store.write({ items: names(5).map((name) => item(name)) });
    const [a = 0, b = 0, c = 0] = positions;
    await store.write({ stateChanges: [{ position: a, state: 7 }, { position: b, state: 0 }] });
    await store.write({
      stateChanges: [{ position: c, state: 2 ** 32 - 1 }, { position: b, state: 3 }],
    });
    await store.write({ stateChanges: [{ position: 1e15, state: 3 }] });
    assert.equal((await store.read([b]))[0], undefined);
    const again = await reopened(disk);
    const states = again.items.map(({ head, state }) => [head, state]);
    assert.deepEqual(states, [["item 0", 7], ["item 2", 2 ** 32 - 1], ["item 3", 1], [
      "item 4",
      1,
    ]]);
    assert.deepEqual(await payloads(again.store, [a, b]), ["payload of item 0", "(damaged)"]);
  },
);

testOnEveryRecordDisk(
  "a state change covers its range of positions, and no other",
  async (disk) => {
    const store = await fresh(disk);
    // The range spans several blocks.
    const positions = await store.write({ items: names(3_000).map((name) => item(name)) });
    const [position = 0, deleted = 0, end = 0] = [5, 1_500, 2_990].map((i) => positions[i]);
    await store.write({
      stateChanges: [{ position: deleted, state: 0 }, {
        position,
        count: end - position,
        state: 7,
      }],
    });
    const expected = positions.filter((at) => at !== deleted)
      .map((at) => at >= position && at < end ? 7 : 1);
    assert.deepEqual((await reopened(disk)).items.map(({ state }) => state), expected);
  },
);

testOnEveryRecordDisk(
  "a position is never reused, even if all items are deleted",
  async (disk) => {
    const store = await fresh(disk);
    const positions = await store.write({ items: names(10).map((name) => item(name)) });
    await store.write({ stateChanges: positions.map((position) => ({ position, state: 0 })) });
    const again = await reopened(disk);
    assert.deepEqual(again.items, []);
    const [next = 0] = await again.store.write({ items: [item("later")] });
    assert.ok(next > Math.max(...positions));
  },
);

testOnEveryRecordDisk("notes are stored, replaced and deleted", async (disk) => {
  const store = await fresh(disk);
  const largest = "x".repeat(RECORD_LIMITS.noteBytes);
  await store.write({
    notes: [{ key: "route", value: bytes("a") }, { key: "offset", value: bytes("1") }, {
      key: "k",
      value: bytes(largest),
    }],
  });
  await store.write({
    notes: [{ key: "offset", value: bytes("2") }, { key: "route", value: undefined }],
  });
  const again = await reopened(disk);
  assert.deepEqual(again.notes, { offset: "2", k: largest });
});

testOnEveryRecordDisk(
  "lists dead letters by pipeline and stage in pages, and deletes them",
  async (disk) => {
    const store = await fresh(disk);
    const dead = (stageId: string, position: number, pipelineId = "p"): NewDeadLetter => ({
      ...{ pipelineId, stageId, position },
      info: bytes(`why ${position}`),
      payload: bytes(`${stageId} ${position}`.repeat(20_000)),
    });
    await store.write({
      deadLetters: [dead("b", 2), dead("a", 3), dead("a", 1), dead("a", 9, "other")],
    });
    const again = await reopened(disk);
    const list = async (
      stageId?: string,
      after?: { stageId: string; position: number },
      limit = 9,
    ) => {
      const found = await again.store.listDeadLetters({ pipelineId: "p", stageId, after, limit });
      for (const { info, payload, stageId, position } of found) {
        assert.equal(text(info), `why ${position}`);
        assert.equal(text(payload), `${stageId} ${position}`.repeat(20_000));
      }
      return found.map(({ stageId, position }) => `${stageId} ${position}`);
    };
    assert.deepEqual(await list(), ["a 1", "a 3", "b 2"]);
    assert.deepEqual(await list("a"), ["a 1", "a 3"]);
    assert.deepEqual(await list(undefined, undefined, 2), ["a 1", "a 3"]);
    assert.deepEqual(await list(undefined, { stageId: "a", position: 1 }), ["a 3", "b 2"]);
    assert.deepEqual(await list("a", { stageId: "a", position: 3 }), []);
    const counts = () =>
      again.store.deadLetterCounts().map((it) => `${it.stageId} ${it.count}`).sort();
    assert.deepEqual(counts(), ["a 1", "a 2", "b 1"]);
    const key = { pipelineId: "p", stageId: "a" };
    await again.store.write({
      removedDeadLetters: [{ ...key, position: 1 }, { ...key, position: 77 }],
    });
    assert.deepEqual([await list(), counts()], [["a 3", "b 2"], ["a 1", "a 1", "b 1"]]);
  },
);

testOnEveryRecordDisk(
  "a failed write blocks further writes until the store is repaired",
  async (disk) => {
    const store = await fresh(disk);
    const [kept = 0] = await store.write({ items: [item("kept")] });
    const unavailable = { code: "unavailable" };
    disk.setFull(true);
    await assert.rejects(store.write({ items: [item("lost")] }), unavailable);
    assert.equal(store.failed, true);
    await assert.rejects(store.repair(), unavailable);
    disk.setFull(false);
    await assert.rejects(store.write({ items: [item("too early")] }), unavailable);
    await store.repair();
    assert.equal(store.failed, false);
    const [next = 0] = await store.write({ items: [item("next")] });
    assert.deepEqual(await payloads(store, [kept, next]), ["payload of kept", "payload of next"]);
    assert.deepEqual((await reopened(disk)).items.map(({ head }) => head), ["kept", "next"]);
  },
);

testOnEveryRecordDisk("rejects values above their limits", async (disk) => {
  const store = await fresh(disk);
  const of = (size: number) => new Uint8Array(size);
  const { headBytes, noteBytes, noteKeyBytes, payloadBytes, deadLetterInfoBytes } = RECORD_LIMITS;
  const dead = { pipelineId: "p", stageId: "s", position: 1, payload: of(0) };
  const key = "k".repeat(noteKeyBytes);
  await store.write({
    items: [{ head: of(headBytes), state: 1, payload: of(0) }],
    notes: [{ key, value: of(0) }],
    deadLetters: [{ ...dead, info: of(deadLetterInfoBytes) }],
  });
  for (
    const beyond of [
      { items: [{ head: of(headBytes + 1), state: 1, payload: of(0) }] },
      { items: [{ head: of(0), state: 1, payload: of(payloadBytes + 1) }] },
      { items: [{ head: of(0), state: 0, payload: of(0) }] },
      { stateChanges: [{ position: 1, state: 2 ** 32 }] },
      { stateChanges: [{ position: 1, state: -1 }] },
      { notes: [{ key: `${key}k`, value: of(0) }] },
      { notes: [{ key: "k", value: of(noteBytes + 1) }] },
      { deadLetters: [{ ...dead, info: of(deadLetterInfoBytes + 1) }] },
    ]
  ) {
    await assert.rejects(store.write(beyond), RangeError);
  }
  assert.equal((await reopened(disk)).items.length, 1);
});
