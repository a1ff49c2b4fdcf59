import assert from "node:assert/strict";
import { nodeId, RECORD_LIMITS } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { getLostRecords } from "../../cluster/state/mod.ts";
import { OWNER_TIMEOUT_MS } from "../../../tests/support/memory_cluster.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { batchOf, encodeRecord, sequences, statusesOf } from "../fixtures_test.ts";
import { ClusterNode, TestCluster } from "./fixtures_test.ts";

const accepted = (count: number) => Array<string>(count).fill("accepted");
const payloads = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => `payload ${from + i}`);

Deno.test("records of one source that reach different nodes have one owner, order and offset", async () => {
  const cluster = await TestCluster.start(3);
  assert.deepEqual(await cluster.push(1, sequences(1, 10)), accepted(10));
  assert.deepEqual(await cluster.push(2, sequences(11, 20)), accepted(10));
  assert.deepEqual(await cluster.push(3, sequences(9, 21)), [
    ...Array(12).fill("duplicate"),
    "accepted",
  ]);
  assert.equal(cluster.owner?.id, 1);
  assert.equal(cluster.committedOffset, 0n, "nothing is finished");
  await cluster.deliver(500);
  assert.deepEqual(cluster.delivered, payloads(1, 21));
  assert.equal(cluster.committedOffset, 21n);
  assert.equal(cluster.node(2).disk.items.size, 0);
  assert.deepEqual(cluster.ledger, { ...cluster.ledger, accepted: 21, delivered: 21, waiting: 0 });
});

Deno.test("a node that asks twice for a partition claims it once, since a new epoch repeats records", async () => {
  const cluster = await TestCluster.start(2);
  const { claims } = cluster.node(1).router.copies;
  const id = { sourceId: "src", partition: 0 };
  const asked = claims.claim([id], () => false);
  const partitions = [{ ...id, epoch: 0 }];
  const { revision } = await cluster.cluster.commit({
    type: "claim_partitions",
    nodeId: nodeId(1),
    partitions,
  });
  await cluster.time.advance(100);
  assert.deepEqual((await asked).map(({ epoch }) => epoch), [revision]);
});

Deno.test("two nodes that get the same numbers at once accept each record once", async () => {
  const cluster = await TestCluster.start(2);
  const results = await Promise.all([
    cluster.push(1, sequences(1, 50)),
    cluster.push(2, sequences(1, 50)),
  ]);
  const acceptedCount = results.flat().filter((status) => status === "accepted").length;
  assert.equal(acceptedCount, 50);
  await cluster.deliver(500);
  assert.deepEqual(cluster.delivered, payloads(1, 50));
});

Deno.test("an idle owner keeps its partition, and a restart doesn't change it", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 2));
  const { epoch } = cluster.cluster.leader.state.offsets.ownership("src", 0);
  await cluster.deliver(10 * OWNER_TIMEOUT_MS);
  await cluster.push(2, sequences(3, 4));
  cluster.kill(1);
  await cluster.time.advance(2_000);
  await cluster.revive(1);
  await cluster.push(2, sequences(5, 6));
  assert.equal(cluster.cluster.leader.state.offsets.ownership("src", 0).epoch, epoch);
  await cluster.deliver(500);
  assert.deepEqual(cluster.delivered, payloads(1, 6));
});

Deno.test("another node takes over, and the first hands over what it has when it returns", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.push(1, sequences(1, 4));
  await cluster.deliver(500);
  await cluster.push(1, sequences(5, 8));
  cluster.kill(1);
  assert.deepEqual(await cluster.push(2, sequences(9, 10)), accepted(2));
  assert.equal(cluster.owner?.id, 2);
  await cluster.deliver(5_000);
  assert.deepEqual(cluster.delivered, payloads(1, 4), "5 to 8 are on the disk of node 1");
  assert.equal(cluster.committedOffset, 4n);
  await cluster.revive(1);
  await cluster.deliver(5_000);
  assert.deepEqual(cluster.delivered, payloads(1, 10));
  assert.equal(cluster.committedOffset, 10n);
  assert.deepEqual(cluster.cluster.leader.state.offsets.ownership("src", 0).earlier, []);
  assert.deepEqual([cluster.ledger.accepted, cluster.ledger.delivered], [10, 10]);
});

Deno.test("records are handed over although the new owner's buffer is full of later ones", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 8));
  cluster.kill(1);
  const { maxPerStage } = cluster.node(2).bufferSettings;
  const pushed = await cluster.push(2, sequences(9, 9 + maxPerStage));
  assert.deepEqual(pushed, ["waits"]);
  await cluster.revive(1);
  await cluster.deliver(10_000);
  assert.deepEqual(cluster.delivered, payloads(1, 8 + maxPerStage));
});

Deno.test("an owner that has nothing left leaves the earlier owners too", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 2));
  await cluster.deliver(500);
  cluster.node(1).member.isCutOff = true;
  await cluster.time.advance(OWNER_TIMEOUT_MS);
  assert.deepEqual(await cluster.push(2, sequences(3, 3)), accepted(1));
  assert.deepEqual(cluster.cluster.leader.state.offsets.ownership("src", 0).earlier, [1]);
  cluster.node(1).member.isCutOff = false;
  await cluster.node(1).member.follow();
  await cluster.deliver(2_000);
  assert.deepEqual(cluster.cluster.leader.state.offsets.ownership("src", 0).earlier, []);
  assert.deepEqual(cluster.delivered, payloads(1, 3));
});

Deno.test("an owner without the leader stops before another node can take over", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 3));
  const [first, second] = [cluster.node(1), cluster.node(2)];
  first.member.isCutOff = true;
  await cluster.time.advance(OWNER_TIMEOUT_MS / 2);
  assert.equal(first.take(), undefined, "it delivers nothing");
  assert.deepEqual(await cluster.push(1, sequences(4, 4), { withinMs: 1_000 }), ["waits"]);
  assert.equal(second.isOwner, false);
  const resumedOffsets = new Map([[0, 0n]]);
  assert.deepEqual(await cluster.push(2, sequences(1, 4), { resumedOffsets }), accepted(4));
  await cluster.deliver(500);
  assert.deepEqual(cluster.delivered, payloads(1, 4), "the source has sent all again");
  first.member.isCutOff = false;
  await first.member.follow();
  await cluster.deliver(3_000);
  assert.deepEqual(cluster.delivered, payloads(1, 4));
  assert.deepEqual([first.disk.items.size, cluster.committedOffset], [0, 4n]);
});

Deno.test("a forwarded batch whose answer was lost is accepted once", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 1));
  cluster.node(1).member.lostResponses = 1;
  assert.deepEqual(await cluster.push(2, sequences(2, 5)), Array(4).fill("duplicate"));
  assert.equal(cluster.owner?.id, 1, "it is alive");
  await cluster.deliver(500);
  assert.deepEqual(cluster.delivered, payloads(1, 5));
});

Deno.test("a watermark that reaches another node waits for the owner's records", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 3));
  await cluster.push(2, [], { watermark: 3 });
  await cluster.time.advance(1_000);
  const watermark = () => cluster.cluster.leader.state.watermarks.get("src")?.get(0)?.position;
  assert.equal(watermark(), undefined, "the records are not finished");
  await cluster.deliver(500);
  assert.equal(watermark(), 3n);
});

Deno.test("a source that has resumed must do so again when its partition gets another owner", async () => {
  const cluster = await TestCluster.start(3);
  const resumedOffsets = new Map([[0, 0n]]);
  await cluster.push(3, sequences(1, 2), { resumedOffsets });
  assert.equal(cluster.owner?.id, 3);
  cluster.node(3).member.isCutOff = true;
  await cluster.time.advance(OWNER_TIMEOUT_MS);
  await cluster.push(1, sequences(3, 3));
  cluster.node(3).member.isCutOff = false;
  await cluster.node(3).member.follow();
  const pushing = cluster.push(3, sequences(4, 4), { resumedOffsets });
  await assert.rejects(pushing, /partition 0 of source "src" has another owner now; resume/);
});

Deno.test("the largest record can be handed over", async () => {
  const cluster = await TestCluster.start(2);
  const { recordBytes } = RECORD_LIMITS;
  const overhead = encodeRecord({ sequence: 1, payload: "x".repeat(recordBytes) }).length -
    recordBytes;
  const payload = "x".repeat(recordBytes - overhead);
  assert.deepEqual(await cluster.push(1, [{ sequence: 1, payload }]), ["accepted"]);
  cluster.kill(1);
  await cluster.push(2, sequences(2, 2));
  await cluster.revive(1);
  await cluster.deliver(3_000);
  assert.deepEqual(cluster.delivered.map(({ length }) => length), [payload.length, 9]);
});

Deno.test("a node that retires hands its partitions and records over, and gets no new ones", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.push(1, sequences(1, 2));
  await cluster.deliver(500);
  await cluster.push(1, sequences(3, 9));
  void cluster.node(1).router.partitions.retire([nodeId(2), nodeId(3)]);
  await cluster.time.advance(1_000);
  const ownership = () => cluster.cluster.leader.state.offsets.ownership("src", 0);
  assert.deepEqual([ownership().owner, ownership().earlier], [2, []]);
  assert.equal(cluster.node(1).disk.items.size, 0);
  assert.deepEqual(await cluster.push(1, sequences(10, 12)), accepted(3));
  assert.equal(cluster.owner?.id, 2);
  await cluster.deliver(1_000);
  assert.deepEqual(cluster.delivered, payloads(1, 12));
  assert.deepEqual([cluster.ledger.accepted, cluster.ledger.delivered], [12, 12]);
});

Deno.test("a node that retired but was not removed owns partitions again", async () => {
  const cluster = await TestCluster.start(2);
  void cluster.node(1).router.partitions.retire([nodeId(2)]);
  await cluster.time.advance(30_000);
  await cluster.push(1, sequences(1, 2));
  assert.equal(cluster.owner?.id, 1);
});

Deno.test("a node that retires does not wait for a successor that was removed", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.node(1).router.partitions.retire([nodeId(2)]);
  await cluster.cluster.commit({ type: "forget_node", nodeId: nodeId(2) });
  assert.deepEqual(await cluster.push(1, sequences(1, 2), { withinMs: 1_000 }), accepted(2));
});

/** The partitions of which a removed node has lost records. */
function lostPartitions({ cluster }: TestCluster): readonly number[] {
  return getLostRecords(cluster.leader.state, "src").map(({ partition }) => partition);
}

Deno.test("records of a removed node stay lost if the source goes on without them", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.push(1, sequences(1, 4));
  cluster.kill(1);
  await cluster.cluster.commit({ type: "forget_node", nodeId: nodeId(1) });
  assert.deepEqual(await cluster.push(2, sequences(5, 6)), accepted(2));
  await cluster.deliver(1_000);
  assert.deepEqual(cluster.delivered, payloads(5, 6));
  assert.deepEqual(lostPartitions(cluster), [0], "the source has gone on");
  assert.equal(cluster.committedOffset, 6n);

  cluster.kill(2);
  await cluster.push(3, sequences(7, 8), { resumedOffsets: new Map([[0, 6n]]) });
  await cluster.deliver(1_000);
  assert.deepEqual(lostPartitions(cluster), [0], "1 to 4 are still missing");
});

for (const resumedOffsets of [new Map([[0, 2n]]), undefined]) {
  const how = resumedOffsets === undefined ? "" : ", and says so";
  Deno.test(`nothing is lost if the source resumes behind the committed offset${how}`, async () => {
    const cluster = await TestCluster.start(2);
    await cluster.push(1, sequences(1, 2));
    await cluster.deliver(500);
    await cluster.push(1, sequences(3, 6));
    cluster.kill(1);
    await cluster.cluster.commit({ type: "forget_node", nodeId: nodeId(1) });
    assert.deepEqual(lostPartitions(cluster), [0]);
    await cluster.push(2, sequences(3, 8), resumedOffsets && { resumedOffsets });
    await cluster.deliver(1_000);
    assert.deepEqual(cluster.delivered, payloads(1, 8));
    assert.deepEqual(lostPartitions(cluster), []);
  });
}

Deno.test("nothing is lost if the source had resumed before the node was removed", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 4));
  cluster.kill(1);
  const resumedOffsets = new Map([[0, 0n]]);
  await cluster.push(2, sequences(1, 6), { resumedOffsets });
  await cluster.deliver(1_000);
  await cluster.push(2, sequences(7, 8), { resumedOffsets });
  await cluster.cluster.commit({ type: "forget_node", nodeId: nodeId(1) });
  await cluster.time.advance(1_000);
  assert.deepEqual(lostPartitions(cluster), []);
});

Deno.test("each record counts once, also if its first owner had finished it", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 4));
  cluster.node(1).member.isCutOff = true;
  // The offsets of its last deliveries are never committed.
  const slice = cluster.node(1).take(4);
  assert.ok(slice);
  await cluster.node(1).finish(slice);
  await cluster.time.advance(OWNER_TIMEOUT_MS);
  const resumedOffsets = new Map([[0, 0n]]);
  assert.deepEqual(await cluster.push(2, sequences(1, 4), { resumedOffsets }), accepted(4));
  await cluster.deliver(500);
  assert.equal(cluster.committedOffset, 4n);
  await cluster.return(1);
  await cluster.deliver(3_000);
  assert.deepEqual(cluster.ledger, {
    accepted: 4,
    delivered: 4,
    filtered: 0,
    dead: 0,
    waiting: 0,
  });
});

Deno.test("a dead letter above the committed offset moves with its record", async () => {
  const cluster = await TestCluster.start(2);
  const [first, second] = [cluster.node(1), cluster.node(2)];
  const fail = async (node: typeof first) => {
    const slice = node.take(1);
    assert.ok(slice);
    await node.finish(slice, STATUS.dead);
  };
  await cluster.push(1, sequences(1, 2));
  first.member.isCutOff = true;
  await fail(first);
  cluster.kill(1);
  await cluster.push(2, sequences(3, 3));
  assert.equal(first.disk.deadLetters.size, 1);
  await cluster.return(1);
  await cluster.time.advance(3_000);
  assert.deepEqual([first.disk.deadLetters.size, first.disk.items.size], [0, 0]);
  await fail(second);
  await cluster.deliver(3_000);
  assert.equal(second.disk.deadLetters.size, 1);
  assert.deepEqual(cluster.delivered, payloads(2, 3));
  assert.deepEqual(cluster.ledger, {
    accepted: 3,
    delivered: 2,
    filtered: 0,
    dead: 1,
    waiting: 0,
  });
});

Deno.test("watermarks that wait for records are handed over with them", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 2), { watermark: 2 });
  cluster.kill(1);
  await cluster.push(2, sequences(3, 3));
  await cluster.revive(1);
  await cluster.deliver(3_000);
  const watermark = () => cluster.cluster.leader.state.watermarks.get("src")?.get(0)?.position;
  assert.equal(watermark(), 2n);
  assert.equal(cluster.node(1).partition().watermarks.list.length, 0);
});

Deno.test("a watermark is handed over also without records", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 2), { watermark: 2 });
  cluster.node(1).member.isCutOff = true;
  await cluster.time.advance(OWNER_TIMEOUT_MS);
  const resumedOffsets = new Map([[0, 0n]]);
  await cluster.push(2, sequences(1, 3), { resumedOffsets });
  await cluster.deliver(500);
  assert.equal(cluster.committedOffset, 3n);
  await cluster.return(1);
  await cluster.deliver(3_000);
  assert.equal(cluster.cluster.leader.state.watermarks.get("src")?.get(0)?.position, 2n);
});

Deno.test("a pipeline of one node moves its records there, and waits while that node is away", async () => {
  const cluster = await TestCluster.start(3);
  const pipeline = cluster.cluster.leader.state.pipelines.get("p");
  assert.ok(pipeline !== undefined);
  assert.deepEqual(await cluster.push(1, sequences(1, 4)), accepted(4));
  assert.equal(cluster.owner?.id, 1);
  const spec = { ...pipeline.spec, nodeId: 2 };
  await cluster.cluster.commit({ type: "update_pipeline", spec, expectedVersion: 0n });
  for (const { router } of cluster.nodes) router.refresh();
  await cluster.node(1).router.partitions.leaveFixed();
  await cluster.time.advance(2_000);
  assert.equal(cluster.owner?.id, 2);
  await cluster.deliver(1_000);
  assert.deepEqual(cluster.delivered, payloads(1, 4));

  cluster.kill(2);
  assert.deepEqual(await cluster.push(1, sequences(5, 6)), ["waits"]);
  assert.equal(cluster.owner?.id, 2);
  await cluster.revive(2);
  assert.deepEqual(await cluster.push(3, sequences(5, 6)), accepted(2));
  await cluster.deliver(1_000);
  assert.deepEqual(cluster.delivered, payloads(1, 6));
});

Deno.test("an owner that has been idle for longer than its lease resets an offset", async () => {
  const test = await TestCluster.start(1);
  const { router, member } = test.node(1);
  const id = { sourceId: "src", partition: 0 };
  const claiming = router.partitions.claim([id]);
  await test.time.advance(60_000);
  await claiming;
  await Promise.all([router.partitions.resetOffset(id, 7n, {}), test.time.advance(1_000)]);
  assert.equal(member.state.offsets.get("src")?.get(0)?.offset, 7n);
});

Deno.test("records with idempotency keys are not lost when they return to their first owner", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.push(1, [{ sequence: 1, key: "a" }, { sequence: 0, key: "b" }]);
  for (const [from, to, sequence] of [[1, 2, 2], [2, 1, 3]] as const) {
    cluster.kill(from);
    await cluster.push(to, [{ sequence }]);
    await cluster.revive(from);
    await cluster.time.advance(5_000);
  }
  await cluster.deliver(5_000);
  assert.deepEqual([cluster.owner?.id, cluster.delivered.length], [1, 4]);
  assert.deepEqual(await cluster.push(1, [{ sequence: 0, key: "b" }]), ["duplicate"]);
});

Deno.test("a source is paused while the owner of its partition is away", async () => {
  const cluster = await TestCluster.start(3);
  await cluster.push(1, sequences(1, 1));
  cluster.kill(1);
  let isPaused = false;
  const pushing = cluster.node(2).router.pushes.push([batchOf(sequences(2, 2))], {
    signal: new AbortController().signal,
    onBackpressure: ({ pause }) => isPaused ||= pause,
  });
  await Promise.all([pushing, cluster.time.advance(2 * OWNER_TIMEOUT_MS)]);
  assert.ok(isPaused);
});

Deno.test("the limit of a pipeline holds if a push is the first to see the pipeline", async () => {
  const test = await TestCluster.start(1);
  const spec = { ...pipelineOf("small", [["src", "sink"]]), maxBufferedRecords: 2 };
  await test.cluster.commit({ type: "create_pipeline", spec });
  assert.deepEqual(await test.push(1, sequences(1, 3), { withinMs: 1_000 }), ["waits"]);
});

Deno.test("records whose acks still wait when their owner is lost go to the next owner", async () => {
  const cluster = await TestCluster.start(2);
  await cluster.push(1, sequences(1, 1));
  await cluster.deliver(500);
  const last = cluster.node(1).bufferSettings.maxPerStage + 10;
  const batches = [batchOf(sequences(2, 10)), batchOf(sequences(11, last))];
  const client = { signal: new AbortController().signal, onBackpressure: () => {} };
  const pushed = cluster.node(2).router.pushes.push(batches, client);
  await cluster.time.advance(1_000);
  cluster.kill(1);
  await cluster.cluster.commit({ type: "forget_node", nodeId: nodeId(1) });
  await cluster.deliver(5_000);
  assert.deepEqual(statusesOf(await pushed), accepted(last - 1));
  assert.equal(cluster.delivered.length, last);
  assert.deepEqual([cluster.delivered, lostPartitions(cluster)], [payloads(1, last), []]);
});

Deno.test("an owner that restarts with an older state knows the offset that it had committed", async () => {
  const test = await TestCluster.start(1);
  const { cluster } = test;
  await test.push(1, sequences(1, 4));
  const { length: appliedCount } = cluster.log;
  await test.node(1).deliver(2);
  await test.time.until(() => test.node(1).disk.items.size === 2);
  test.kill(1);
  // A node stores its commit index only now and then.
  const later = cluster.log.splice(appliedCount);
  const member = cluster.join(test.node(1).id);
  await member.follow();
  cluster.log.push(...later);
  member.isCutOff = true;
  test.time.after(1_000, () => member.isCutOff = false);
  const { disk, clock, timers } = test.node(1);
  test.nodes[0] = Object.assign(new ClusterNode(member), { disk, clock, timers });
  await test.node(1).restart();
  assert.deepEqual(await test.push(1, sequences(1, 4)), Array(4).fill("duplicate"));
  assert.equal(test.ledger.accepted, 4);
});

Deno.test("an absent owner of one partition does not hold up the hand-over of another", async () => {
  const test = await TestCluster.start(3);
  await test.push(1, [{ sequence: 1 }, { sequence: 1, partition: 1 }]);
  test.kill(1);
  await test.push(2, [{ sequence: 5 }]);
  await test.push(3, [{ sequence: 5, partition: 1 }]);
  test.kill(3);
  await test.revive(1);
  await test.deliver(2_000);
  assert.deepEqual(test.delivered, ["payload 1", "payload 5"]);
});
