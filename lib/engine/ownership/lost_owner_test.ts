import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "./fixtures_test.ts";

const TAKEOVER_MS = 13_000;

Deno.test("the offsets of a lost owner can be deleted once it is removed", async () => {
  const test = await TestCluster.start(5);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  await test.deliver(1_000);
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  const deleteOffsets = (): Promise<unknown> =>
    test.cluster.commit({ type: "delete_offsets", sourceId: "src", partition: undefined });
  await assert.rejects(deleteOffsets, /is owned by node 1/);
  await test.remove(1);
  await test.time.advance(3_000);
  await deleteOffsets();
  assert.equal(test.committedOffset, 0n);
});

Deno.test("a node that retires takes a partition away from a lost successor", async () => {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  for (const id of [2, 3]) await test.node(id).router.partitions.retire([nodeId(1)]);
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  await test.deliver(1_000);
  assert.equal(test.committedOffset, 2n);
});
