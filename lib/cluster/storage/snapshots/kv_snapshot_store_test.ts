import assert from "node:assert/strict";
import type { ClusterId } from "../../../base/mod.ts";
import { KvSnapshotStore } from "./kv_snapshot_store.ts";
import type { SnapshotWriter } from "./snapshot_store.ts";

const metaAt = (index: number) => ({
  position: { index, term: 1 },
  membership: { clusterId: "c" as ClusterId, index: 1, members: [] },
});

async function write(writer: SnapshotWriter, chunks: number): Promise<SnapshotWriter> {
  for (let i = 0; i < chunks; i++) await writer.write(new Uint8Array(60_000).fill(i));
  return writer;
}

async function storedChunks(kv: Deno.Kv): Promise<number> {
  return (await Array.fromAsync(kv.list({ prefix: ["chunk"] }))).length;
}

Deno.test("replaced, discarded and outdated snapshots leave nothing on disk", async () => {
  const kv = await Deno.openKv(":memory:");
  const store = new KvSnapshotStore(kv);
  for (const [index, chunks] of [[1, 30], [2, 40], [3, 25]] as const) {
    await (await write(await store.create(metaAt(index)), chunks)).publish();
    assert.equal(await storedChunks(kv), chunks);
  }
  await (await write(await store.create(metaAt(4)), 35)).discard();
  assert.equal(await storedChunks(kv), 25);
  await (await write(await store.create(metaAt(2)), 35)).publish();
  assert.equal(await storedChunks(kv), 25);
  const other = await write(await store.create(metaAt(5)), 20);
  await (await write(await store.create(metaAt(6)), 30)).publish();
  await other.publish();
  assert.equal(await storedChunks(kv), 30);
  kv.close();
});

Deno.test("chunks left by a crash are deleted when the next snapshot is created", async () => {
  const kv = await Deno.openKv(":memory:");
  await (await write(await new KvSnapshotStore(kv).create(metaAt(1)), 15)).publish();
  await write(await new KvSnapshotStore(kv).create(metaAt(2)), 30);
  await (await write(await new KvSnapshotStore(kv).create(metaAt(3)), 12)).publish();
  assert.equal(await storedChunks(kv), 12);
  kv.close();
});
