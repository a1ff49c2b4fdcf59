import assert from "node:assert/strict";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "./fixtures_test.ts";

const ID = { sourceId: "src", partition: 0 };

/** The second record is delivered in the pause after the commit of the first. */
async function startBeforeCommit() {
  const cluster = await TestCluster.start(1);
  await cluster.push(1, sequences(1, 2));
  await cluster.time.advance(1_000);
  await cluster.node(1).deliver(1);
  await cluster.time.advance(10);
  await cluster.node(1).deliver(1);
  assert.equal(cluster.ledger.waiting, 0);
  assert.equal(cluster.committedOffset, 1n);
  return { cluster, partitions: cluster.node(1).router.partitions };
}

Deno.test("a reset waits for the commit of finished records", async () => {
  const { cluster, partitions } = await startBeforeCommit();
  await Promise.all([partitions.resetOffset(ID, 0n, {}), cluster.time.advance(1_000)]);
  assert.equal(cluster.committedOffset, 0n);
});

Deno.test("a release waits for the commit of finished records", async () => {
  const { cluster, partitions } = await startBeforeCommit();
  await Promise.all([partitions.release([ID], {}), cluster.time.advance(1_000)]);
  assert.equal(cluster.committedOffset, 2n);
  assert.equal(cluster.owner, undefined);
});

Deno.test("a release refuses waiting records at once", async () => {
  const cluster = await TestCluster.start(1);
  await cluster.push(1, sequences(1, 2));
  await cluster.node(1).deliver(1);
  const releasing = cluster.node(1).router.partitions.release([ID], {});
  await assert.rejects(releasing, /has records that are not finished/);
});

Deno.test("a release refuses while copies have yet to become records of their new owner", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.allowCopies();
  await cluster.push(1, sequences(1, 2));
  const { copies: { copyStore }, partitions } = cluster.node(2).router;
  const slowDisk = Promise.withResolvers<void>();
  const read = copyStore.read.bind(copyStore);
  copyStore.read = (copies) => slowDisk.promise.then(() => read(copies));
  cluster.kill(1);
  await cluster.remove(1);
  await cluster.time.advance(5_000);
  assert.equal(cluster.owner?.id, 2);
  const refused = assert.rejects(partitions.release([ID], {}), /has records that are not finished/);
  await Promise.all([refused, cluster.time.advance(1_000)]);
  slowDisk.resolve();
  await cluster.deliver(2_000);
  assert.equal(cluster.delivered.length, 2);
});
