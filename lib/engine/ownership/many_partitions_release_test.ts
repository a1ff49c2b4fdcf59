import assert from "node:assert/strict";
import { TestCluster } from "./fixtures_test.ts";

/** More than one command can claim. */
const PARTITIONS = 100_000;
const BATCH = 10_000;

Deno.test("100,000 partitions are taken over at once, and handed over", async () => {
  const cluster = await TestCluster.start(2, {
    maxTotalRecords: 2 * PARTITIONS,
    maxPerStage: 2 * PARTITIONS,
    backpressureThreshold: 1,
  });
  const pushAll = async (node: number, sequence: number) => {
    for (let from = 0; from < PARTITIONS; from += BATCH) {
      const records = Array.from({ length: BATCH }, (_, i) => ({ sequence, partition: from + i }));
      const results = await cluster.push(node, records);
      assert.deepEqual(new Set(results), new Set(["accepted"]));
    }
  };
  await pushAll(1, 1);
  const { leader } = cluster.cluster;
  const { offsets } = leader.state;
  assert.equal(offsets.ownedCount(cluster.node(1).id), PARTITIONS);
  cluster.kill(1);
  await pushAll(2, 2);
  assert.equal(offsets.ownedCount(cluster.node(2).id), PARTITIONS);
  await cluster.revive(1);
  for (let i = 0; i < 200 && offsets.hasUnsettled; i++) await cluster.time.advance(500);
  assert.equal(offsets.hasUnsettled, false);
  assert.deepEqual([cluster.node(1).disk.items.size, cluster.node(2).disk.items.size], [
    0,
    2 * PARTITIONS,
  ]);
});
