import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import {
  bytes,
  KvRecordDisk,
  reopened,
  text,
} from "../../../../tests/support/storage/record_disks.ts";
import { FatalError, RECORD_LIMITS } from "../../../base/mod.ts";
import type { NewItem } from "./record_store.ts";

const item = (name: string, size = 200): NewItem => ({
  head: bytes(name),
  state: 1,
  payload: new Uint8Array(size).fill(name.length),
});

async function withDisk(body: (disk: KvRecordDisk) => Promise<void>): Promise<void> {
  const disk = await KvRecordDisk.make();
  try {
    await body(disk);
  } finally {
    await disk.remove();
  }
}

/** Reads all keys of these kinds directly from the database. */
async function stored(disk: KvRecordDisk, ...kinds: string[]): Promise<Deno.KvKey[]> {
  disk.close();
  using kv = await Deno.openKv(disk.path);
  const found = [];
  for (const kind of kinds) {
    for await (const { key } of kv.list({ prefix: [kind] })) found.push(key);
  }
  return found;
}

async function damage(disk: KvRecordDisk, key: Deno.KvKey): Promise<void> {
  disk.close();
  using kv = await Deno.openKv(disk.path);
  const { value } = await kv.get<Uint8Array>(key);
  assert.ok(value instanceof Uint8Array);
  value[value.length - 1] = (value[value.length - 1] ?? 0) ^ 1;
  await kv.set(key, value);
}

Deno.test("writes during a running commit are combined into the next one", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const before = disk.seen.commits;
    await Promise.all(
      Array.from({ length: 1_000 }, (_, i) => store.write({ items: [item(`${i}`)] })),
    );
    assert.equal(disk.seen.commits - before, 1);
    assert.ok((await stored(disk, "heads", "payload")).length < 12);
  }));

Deno.test("recovery reads no payloads", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    await store.write({ items: Array.from({ length: 500 }, (_, i) => item(`${i}`, 1_000)) });
    disk.seen.read.length = 0;
    const { items } = await reopened(disk);
    assert.equal(items.length, 500);
    assert.deepEqual(disk.seen.read.filter(([kind]) => kind === "payload"), []);
  }));

Deno.test("finished items and removed dead letters leave nothing on disk", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const sizes = [10, 200, 60_000, 61_441, 5_000_000];
    const items = sizes.map((size, i) => item(`${i}`, size));
    const positions = await store.write({ items });
    const dead = { pipelineId: "p", stageId: "s", position: 1 };
    await store.write({
      deadLetters: [{ ...dead, info: bytes("why"), payload: new Uint8Array(99_999) }],
    });
    for (const position of positions) {
      await store.write({ stateChanges: [{ position, state: 2 }] });
      await store.write({ stateChanges: [{ position, state: 0 }] });
    }
    await store.write({ removedDeadLetters: [dead] });
    const kinds = ["heads", "states", "payload", "dead", "dead_payload"];
    assert.deepEqual(await stored(disk, ...kinds), []);
  }));

Deno.test("writes that share a commit add and remove a dead letter in their order", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const letter = (position: number) => {
      return { pipelineId: "p", stageId: "s", position, info: bytes("why"), payload: bytes("x") };
    };
    await store.write({ deadLetters: [letter(1)] });
    await Promise.all([
      store.write({ items: [item("keeps the store busy", 10)] }),
      store.write({ deadLetters: [letter(2)], removedDeadLetters: [letter(1)] }),
      store.write({ deadLetters: [letter(1)], removedDeadLetters: [letter(2)] }),
    ]);
    const listed = await store.listDeadLetters({ pipelineId: "p", limit: 10 });
    assert.deepEqual(listed.map(({ position }) => position), [1]);
    assert.deepEqual(store.deadLetterCounts(), [{ pipelineId: "p", stageId: "s", count: 1 }]);
  }));

Deno.test("payloads without heads, left by a crash, are deleted", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    await store.write({ items: [item("kept", 100_000)] });
    disk.close();
    {
      using kv = await Deno.openKv(disk.path);
      await kv.set(["payload", 2, 0], new Uint8Array(10));
      await kv.set(["payload", 2, 1], new Uint8Array(10));
    }
    assert.equal((await reopened(disk)).items.length, 1);
    assert.deepEqual((await stored(disk, "payload")).map(([, block]) => block), [1, 1]);
  }));

Deno.test("a damaged payload is not returned, and does not affect others in the block", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const positions = await store.write({ items: [item("a"), item("bb")] });
    await damage(disk, ["payload", 1, 0]);
    const again = await reopened(disk);
    const [a, b] = await again.store.read(positions);
    assert.deepEqual([a, b], [new Uint8Array(200).fill(1), undefined]);
  }));

Deno.test("damaged heads, states, notes and numbers stop the node with a remedy", async () => {
  for (const key of [["heads", 1], ["states", 1], ["note", "n"], ["next"]]) {
    await withDisk(async (disk) => {
      const { store } = await reopened(disk);
      const [position = 0] = await store.write({
        items: [item("a"), item("b")],
        notes: [{ key: "n", value: bytes("v") }],
      });
      await store.write({ stateChanges: [{ position, state: 2 }] });
      await damage(disk, key);
      await assert.rejects(reopened(disk), (error) => {
        assert.ok(error instanceof FatalError);
        assert.match(error.message, /records database is damaged .*run "refill --data-dir DIR"/);
        return true;
      });
    });
  }
});

Deno.test("a missing, empty or outdated database stops the node", async () => {
  const damages: Readonly<Record<string, (path: string) => Promise<void>>> = {
    "missing": async (path) => {
      for (const file of filesOf(path)) await Deno.remove(file);
    },
    "empty": async (path) => {
      for (const file of filesOf(path)) await Deno.truncate(file);
    },
    "outdated": async (path) => {
      for (const file of filesOf(path)) await Deno.remove(file);
      await Deno.copyFile(`${path}.older`, path);
    },
  };
  for (const [name, damage] of Object.entries(damages)) {
    await withDisk(async (disk) => {
      const { store } = await reopened(disk);
      await store.write({ items: [item("a")] });
      disk.close();
      await Deno.copyFile(disk.path, `${disk.path}.older`);
      const again = (await reopened(disk)).store;
      const [position = 0] = await again.write({ items: [item("b")] });
      await again.write({ stateChanges: [{ position, state: 2 }] });
      // An empty write does not count.
      await again.write({});
      disk.close();
      assert.equal((await reopened(disk)).items.length, 2, name);
      disk.close();
      await damage(disk.path);
      await assert.rejects(reopened(disk), (error) => {
        assert.ok(error instanceof FatalError);
        const lost = name === "outdated" ? 2 : 3;
        assert.match(error.message, new RegExp(`lost the last ${lost} of 3 writes`));
        return true;
      });
      // The remedy from the error message.
      disk.close();
      await Deno.remove(disk.markPath);
      await reopened(disk);
    });
  }
});

function filesOf(path: string): string[] {
  return ["", "-wal", "-shm"].map((end) => path + end).filter((file) => existsSync(file));
}

Deno.test("a database in a newer format is rejected", () =>
  withDisk(async (disk) => {
    await reopened(disk);
    disk.close();
    const kv = await Deno.openKv(disk.path);
    await kv.set(["format"], 2);
    kv.close();
    await assert.rejects(reopened(disk), {
      name: "FatalError",
      message: "the records database is in format 2, but this program supports format 1: " +
        "use a newer version of the program",
    });
  }));

Deno.test("repair reverts a write whose commit succeeded but was reported as failed", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const [kept = 0] = await store.write({
      items: [item("kept")],
      notes: [{ key: "n", value: bytes("1") }],
    });
    disk.faults.lostAnswer = true;
    const lost = {
      items: [item("lost", 100_000)],
      notes: [{ key: "n", value: bytes("2") }, { key: "m", value: bytes("2") }],
      stateChanges: [{ position: kept, state: 5 }],
    };
    await assert.rejects(store.write(lost), { code: "unavailable" });
    await store.repair();
    const again = await reopened(disk);
    assert.deepEqual(again.items.map(({ head, state }) => [head, state]), [["kept", 1]]);
    assert.deepEqual(again.notes, { n: "1" });
    assert.equal((await stored(disk, "payload")).length, 1);
  }));

Deno.test("an item finished by a commit that was reported as failed stays finished", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const [position = 0] = await store.write({ items: [item("a")] });
    disk.faults.lostAnswer = true;
    const stateChanges = [{ position, state: 0 }];
    await assert.rejects(store.write({ stateChanges }), { code: "unavailable" });
    await store.repair();
    await store.write({ stateChanges });
    assert.deepEqual((await store.read([position])).map(text), ["(damaged)"]);
    assert.deepEqual((await reopened(disk)).items, []);
  }));

Deno.test("repair stops the node if acknowledged data is missing", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    await store.write({ items: [item("a")] });
    disk.setFull(true);
    await assert.rejects(store.write({ items: [item("b")] }), { code: "unavailable" });
    disk.setFull(false);
    {
      using kv = await Deno.openKv(disk.path);
      await kv.delete(["heads", 1]);
    }
    await assert.rejects(store.repair(), FatalError);
  }));

Deno.test("payloads that are no longer cached are read from disk", () =>
  withDisk(async (disk) => {
    const { store } = await reopened(disk);
    const count = 6;
    const size = Math.floor(RECORD_LIMITS.cacheBytes / (count - 1));
    const positions: number[] = [];
    for (let i = 0; i < count; i++) {
      positions.push(...await store.write({ items: [item("x".repeat(i), size)] }));
    }
    disk.seen.read.length = 0;
    const found = await store.read(positions);
    assert.deepEqual(found.map((payload) => payload?.[size - 1]), [0, 1, 2, 3, 4, 5]);
    assert.deepEqual([...new Set(disk.seen.read.map(([, block]) => block))], [1]);
  }));
