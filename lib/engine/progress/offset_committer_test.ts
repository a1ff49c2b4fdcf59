import assert from "node:assert/strict";
import { type Timers } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { sequences, TestNode } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";
import { OffsetCommitter } from "./offset_committer.ts";

Deno.test("progress at the end of a pause between two commits is committed too", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const { plane, id: nodeId, router: { buffer, writer, positions } } = node;
  let endPause: (() => void) | undefined;
  const timers: Timers = {
    after(_delay, work) {
      endPause = work;
      return () => {};
    },
  };
  const onRemoved = () => {};
  const logger = silentLogger();
  const committer = new OffsetCommitter({
    ...{ nodeId, plane, buffer, writer, positions, timers, logger, onRemoved },
  });
  const finish = async () => {
    const slice = node.take(1);
    if (slice === undefined) throw new Error("no record waits");
    await writer.settle(node.partition(), slice, { outcomes: STATUS.delivered, deadLetters: [] });
  };
  const PROMISES = 6;
  await node.push(sequences(1, PROMISES + 1));
  await finish();
  committer.add(node.partition());
  for (let promises = 0; promises < PROMISES; promises++) {
    await eventually("the committer pauses", () => endPause !== undefined);
    await finish();
    const end = endPause;
    endPause = undefined;
    end?.();
    for (let i = 0; i < promises; i++) await undefined;
    committer.add(node.partition());
    const offset = BigInt(promises + 2);
    await eventually(`offset ${offset} is committed`, () => node.committedOffset() === offset);
  }
});

Deno.test("offsets that exceed one log entry are committed in several, with exact counts", async () => {
  const cluster = await TestCluster.start(1);
  const { router, id } = cluster.node(1);
  const { state } = cluster.cluster.leader;
  await cluster.push(1, Array.from({ length: 20 }, (_, partition) => ({ sequence: 1, partition })));
  const partitions = [...router.buffer.source("src").partitions()];
  for (const partition of partitions) {
    router.positions.mark(partition, { sequence: 1n, bytes: new Uint8Array(50_000) });
    const slice = partition.take("p", { records: 1, bytes: Infinity });
    assert.ok(slice !== undefined);
    await router.writer.settle(partition, slice, { outcomes: STATUS.delivered, deadLetters: [] });
  }
  for (const partition of partitions) router.onProgress(partition);
  await cluster.time.advance(1_000);
  assert.deepEqual(partitions.map((it) => it.committedOffset), Array(20).fill(1n));
  assert.equal(state.finishedCounts.get("p")?.get(id)?.delivered, 20);
});

Deno.test("records without numbers are counted in the replicated state too", async () => {
  const cluster = await TestCluster.start(1);
  await cluster.push(1, [{ sequence: 0, key: "a" }, { sequence: 0, key: "b" }]);
  await cluster.deliver(500);
  const { finishedCounts } = cluster.cluster.leader.state;
  assert.equal(finishedCounts.get("p")?.get(cluster.node(1).id)?.delivered, 2);
});

Deno.test("a record that a commit under way passes is not accepted", async () => {
  const cluster = await TestCluster.start(1);
  const node = cluster.node(1);
  await cluster.push(1, sequences(5, 5));
  const { promise: isSent, resolve: send } = Promise.withResolvers<void>();
  const propose = node.plane.propose.bind(node.plane);
  node.plane.propose = (...call) => isSent.then(() => propose(...call));
  await cluster.deliver(200);
  assert.deepEqual(await cluster.push(1, sequences(3, 3)), ["duplicate"]);
  send();
  await cluster.time.advance(200);
  assert.deepEqual([cluster.committedOffset, node.ledger.accepted], [5n, 1]);
});

Deno.test("the first counts after a start include the records of the last commit before it", async () => {
  const cluster = await TestCluster.start(1);
  const node = cluster.node(1);
  await cluster.push(1, [0, 1].map((partition) => ({ sequence: 1, partition })));
  const { router: { buffer, writer, positions }, id: nodeId, plane } = node;
  const [first, second] = [...buffer.source("src").partitions()];
  assert.ok(first && second);
  const [lost, next] = [node.take(1, first), node.take(1, second)];
  assert.ok(lost && next);
  await writer.settle(first, lost, { outcomes: STATUS.delivered, deadLetters: [] });
  const offsets = [{ sourceId: "src", partition: first.number, epoch: first.epoch, offset: 1n }];
  await plane.propose({ type: "commit_partition_offsets", nodeId, offsets });
  await writer.settle(second, next, { outcomes: STATUS.delivered, deadLetters: [] });
  const system = { timers: cluster.time, logger: silentLogger(), onRemoved: () => {} };
  new OffsetCommitter({ nodeId, plane, buffer, writer, positions, ...system }).add(second);
  await cluster.time.advance(1_000);
  assert.equal(cluster.cluster.leader.state.finishedCounts.get("p")?.get(nodeId)?.delivered, 2);
});

Deno.test("a stop commits what has finished during the commit under way", async () => {
  const node = await TestNode.start(["src", "sink"]);
  const { plane, id: nodeId, router: { buffer, writer, positions } } = node;
  const system = { timers: { after: () => () => {} }, logger: silentLogger(), onRemoved() {} };
  const committer = new OffsetCommitter({ nodeId, plane, buffer, writer, positions, ...system });
  const finish = async () => {
    const slice = node.take(1);
    assert.ok(slice !== undefined);
    await writer.settle(node.partition(), slice, { outcomes: STATUS.delivered, deadLetters: [] });
    committer.add(node.partition());
  };
  await node.push(sequences(1, 2));
  const [proposed, sent] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const propose = plane.propose.bind(plane);
  plane.propose = (...call) => (proposed.resolve(), sent.promise.then(() => propose(...call)));
  await finish();
  await proposed.promise;
  await finish();
  const stopped = committer.stop();
  sent.resolve();
  await stopped;
  assert.equal(node.committedOffset(), 2n);
});
