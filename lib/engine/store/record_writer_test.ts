import assert from "node:assert/strict";
import type { Revision } from "../../base/mod.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

/** More than a function can have arguments. */
const RECORDS = 200_000;

Deno.test("a partition with a large backlog starts again in a new epoch", async () => {
  const buffer = { maxTotalRecords: RECORDS, maxPerStage: RECORDS, backpressureThreshold: 1 };
  const cluster = await TestCluster.start(1, buffer);
  await cluster.push(1, sequences(1, RECORDS / 2));
  await cluster.push(1, sequences(RECORDS / 2 + 1, RECORDS));
  const node = cluster.node(1);
  await node.finish(node.take(3)!);
  assert.equal(node.ledger.waiting, RECORDS - 3);

  const partition = node.router.buffer.source("src").partition(0);
  await node.router.writer.beginEpoch(partition, 99 as Revision, 0n, {
    isNew: true,
    countedUpTo: 0n,
  });
  assert.equal(node.ledger.waiting, RECORDS);
  assert.equal(new Set(node.disk.items.values().map(({ state }) => state)).size, 1);
});
