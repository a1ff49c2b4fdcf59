import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { getNotices, getOwnedPartitions } from "../../cluster/state/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "./fixtures_test.ts";

/** Moves partition 0 from node 1 to the first of `owners`, partition 1 to the second, and so on. */
async function move({ cluster }: TestCluster, ...owners: number[]): Promise<void> {
  const owned = getOwnedPartitions(cluster.leader.state, nodeId(1));
  const copies = cluster.members.get(nodeId(1))!.localMembers.length > 0 &&
    { copies: { isWanted: true, members: [...cluster.members.keys()] } };
  for (const { sourceId, partition, epoch } of owned) {
    await cluster.commit({
      type: "claim_partitions",
      nodeId: nodeId(owners[partition]!),
      partitions: [{ sourceId, partition, epoch }],
      ...copies,
    });
  }
}

Deno.test("a hand-over reaches an owner whose disk is full of records that wait for it", async () => {
  const test = await TestCluster.start(2);
  await test.push(1, sequences(1, 2));
  test.kill(1);
  await move(test, 2);
  await test.push(2, sequences(3, 4));
  test.node(2).disk.hasSpace.records = false;
  await test.return(1);
  await test.deliver(3_000);
  assert.deepEqual(test.delivered, [1, 2, 3, 4].map((it) => `payload ${it}`));
});

Deno.test("an owner whose reserve is full says so, and holds up no other hand-over", async () => {
  const test = await TestCluster.start(3);
  await test.push(1, [{ sequence: 1 }, { sequence: 1, partition: 1 }]);
  const { disk, router } = test.node(2);
  disk.hasSpace.records = disk.hasSpace.outputs = false;
  await move(test, 2, 3);
  await test.time.advance(3_000);
  assert.deepEqual(test.nodes.map(({ ledger }) => ledger.waiting), [1, 0, 1]);
  assert.deepEqual(test.cluster.leader.state.offsets.ownership("src", 1).earlier, []);
  assert.equal(router.diskProblem?.reason, "the disk is nearly full");
  disk.hasSpace.outputs = true;
  await test.time.advance(10_000);
  assert.deepEqual(test.nodes.map(({ ledger }) => ledger.waiting), [0, 1, 1]);
});

for (const restarts of [false, true]) {
  const name = "a move tells the dead records of a reused name from those of its predecessor";
  Deno.test(`${name}${restarts ? ", also after a restart" : ""}`, async () => {
    const test = await TestCluster.start(3);
    await test.allowCopies();
    const node = test.node(1);
    await test.push(1, sequences(1, 4));
    const first = node.take(1)!;
    const second = node.take(1)!;
    node.take(1);
    void node.finish(node.take(1)!, STATUS.dead);
    await test.time.advance(1_000);
    const { cluster } = test;
    const { spec } = cluster.leader.state.pipelines.get("p")!;
    await cluster.commit({
      type: "delete_pipeline",
      pipelineId: "p",
      force: true,
      expectedVersion: 0n,
    });
    await cluster.commit({ type: "create_pipeline", spec });
    await test.time.advance(100);
    void node.finish(second, STATUS.dead);
    await test.time.advance(1_000);
    if (restarts) {
      node.router.copies.stop();
      await node.restart();
      await test.time.advance(3_000);
    }
    await node.finish(restarts ? node.take(1)! : first);
    await test.time.advance(1_000);
    assert.equal(test.committedOffset, 2n);
    await move(test, 2);
    await test.deliver(3_000);
    assert.deepEqual(test.ledger, { accepted: 4, delivered: 3, filtered: 0, dead: 1, waiting: 0 });
  });
}

/** Node 1 has delivered two records behind one that waits. */
async function startWithUncommitted(): Promise<TestCluster> {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  await test.push(1, sequences(1, 3));
  test.node(1).take(1);
  await test.node(1).deliver();
  await test.time.advance(1_000);
  return test;
}

function replicatedRepeats({ cluster }: TestCluster): number | undefined {
  return getNotices(cluster.leader.state, "p").repeats?.total;
}

Deno.test("the repeats of a move outlive the earlier owner", async () => {
  const test = await startWithUncommitted();
  await move(test, 2);
  await test.deliver(3_000);
  assert.equal(test.node(1).router.buffer.backlog("p").unreportedRepeats, 0);
  test.kill(1);
  await test.remove(1);
  assert.equal(replicatedRepeats(test), 2);
});

Deno.test("a stop counts repeats only for partitions that the node gives up", async () => {
  for (const event of ["none", "removal", "move"] as const) {
    const test = await startWithUncommitted();
    const { router } = test.node(1);
    if (event === "removal") router.repeats.expectRemoval();
    if (event === "move") {
      test.kill(2);
      await move(test, 2);
    }
    await Promise.all([router.stop(), test.time.advance(5_000)]);
    assert.equal(replicatedRepeats(test), event === "none" ? undefined : 2, event);
  }
});
