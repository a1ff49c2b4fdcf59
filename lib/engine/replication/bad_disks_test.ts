import assert from "node:assert/strict";
import { STATUS } from "../buffer/mod.ts";
import { findHeldPartitions, findLostRecords } from "../../cluster/state/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences, type TestRecord } from "../fixtures_test.ts";
import { type ClusterNode, TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;

async function startCluster(count = 3): Promise<TestCluster> {
  const test = await TestCluster.start(count);
  await test.allowCopies();
  return test;
}

function keyed(from: number, to: number, padding = ""): TestRecord[] {
  return sequences(from, to).map(({ sequence: n }) => ({ key: `${n}`, payload: `${n}${padding}` }));
}

function payloads(from: number, to: number): string[] {
  return keyed(from, to).map(({ payload }) => `${payload}`);
}

/** Returns a function that puts the disk back to its present content. */
function copyDisk({ disk }: ClusterNode): () => void {
  const [items, notes] = [new Map(disk.items), new Map(disk.notes)];
  const deadLetters = new Map(disk.deadLetters);
  return () => void Object.assign(disk, { items, notes, deadLetters });
}

/** Counts the bytes of all requests between nodes from now on. */
function countTraffic({ nodes }: TestCluster): { bytes: number } {
  const traffic = { bytes: 0 };
  for (const { member } of nodes) {
    const call = member.callMember.bind(member);
    member.callMember = async (id, request) => {
      const response = await call(id, request);
      traffic.bytes += (request?.length ?? 0) + response.length;
      return response;
    };
  }
  return traffic;
}

async function restart(test: TestCluster, id: number, damage = () => {}): Promise<void> {
  test.kill(id);
  test.node(id).router.copies.stop();
  damage();
  await test.return(id);
  await test.time.advance(1_000);
}

Deno.test("a restart of owner or holder moves no records", async () => {
  const test = await startCluster();
  for (let n = 1; n < 90; n += 10) await test.push(1, keyed(n, n + 9, "x".repeat(10_000)));
  const traffic = countTraffic(test);
  for (const id of [1, 2, 3]) await restart(test, id);
  assert.ok(traffic.bytes < 5_000, `${traffic.bytes} bytes`);
  assert.equal(test.node(1).router.copies.status.countUncopied().size, 0);
});

Deno.test("an owner that starts does not deliver again what its disk has as finished", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 3));
  const partition = test.node(1).router.buffer.source("src\x01").partition(0);
  assert.ok(test.node(1).take(1, partition), "the first record holds the offset");
  await test.node(1).finish(test.node(1).take(2, partition)!, STATUS.delivered, partition);
  await restart(test, 1);
  await test.deliver(500);
  assert.deepEqual(test.delivered, ["1"]);
});

Deno.test("the gap of an owner with an older disk waits for a holder that is slow", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 2));
  const putBack = copyDisk(test.node(1));
  await test.push(1, keyed(3, 5));
  test.node(2).member.isCutOff = true;
  await restart(test, 1, putBack);
  await test.push(1, keyed(6, 6));
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(findHeldPartitions(test.cluster.leader.state).map((it) => it.nodeId), [2]);
  await test.return(2);
  await test.deliver(2_000);
  assert.deepEqual(test.delivered, payloads(1, 6));
});

Deno.test("records on a disk from before a reset do not replace new ones with their numbers", async () => {
  const test = await startCluster();
  await test.push(1, sequences(1, 3));
  const putBack = copyDisk(test.node(1));
  await test.deliver(1_000);
  await test.node(1).router.partitions.resetOffset({ sourceId: "src", partition: 0 }, 0n, {});
  await test.push(1, [{ sequence: 1, payload: "new 1" }]);
  await restart(test, 1, putBack);
  assert.deepEqual(await test.push(1, [{ sequence: 2, payload: "new 2" }]), ["accepted"]);
  for (const id of [2, 3]) test.node(id).disk.items.clear();
  await restart(test, 1);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered.slice(3), ["new 1", "new 2"]);
});

Deno.test("records on a disk from before `offsets delete` neither come again nor hide new ones", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 3));
  const putBack = copyDisk(test.node(1));
  await test.deliver(1_000);
  await test.node(1).router.partitions.release([{ sourceId: "src\x01", partition: 0 }], {});
  await test.cluster.commit({ type: "delete_offsets", sourceId: "src", partition: undefined });
  await test.push(1, keyed(4, 5));
  await restart(test, 1, putBack);
  await test.push(1, keyed(6, 6));
  await restart(test, 1);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 6));
});

for (const loss of ["node", "empty disk", "older disk"]) {
  Deno.test(`a finished replay does not come back as a dead letter: ${loss}`, async () => {
    const test = await TestCluster.start(3);
    const [node, empty] = [test.node(1), copyDisk(test.node(1))];
    await test.allowCopies();
    await test.push(1, sequences(1, 4));
    void node.finish(node.take()!, STATUS.dead);
    await test.time.advance(1_000);
    const older = copyDisk(node);
    const all = { after: null, end: null, limit: 4 };
    await node.router.deadLetters.replay(
      { pipelineId: "p", stageId: "" },
      new RecordSelection(undefined),
      all,
    );
    // The other two still wait, so all four have their copies.
    await node.finish(node.take(1)!);
    void node.finish(node.take(1)!, STATUS.dead);
    await test.time.advance(1_000);
    if (loss === "node") {
      test.kill(1);
      await test.remove(1);
    } else await restart(test, 1, loss === "empty disk" ? empty : older);
    await test.time.advance(2_000);
    const counts = test.nodes.filter(({ member }) => !member.isDown)
      .flatMap(({ router }) => router.deadLetters.counts());
    assert.deepEqual(counts.map(({ count }) => count), [3]);
    const { delivered, dead } = loss === "node"
      ? test.cluster.leader.state.finishedCounts.get("p")!.get(node.id)!
      : node.ledger;
    assert.deepEqual([delivered, dead], [1, 3]);
  });
}

Deno.test("finished records count as on one disk until they are committed or copied again", async () => {
  const test = await startCluster();
  await test.push(1, sequences(1, 3));
  const { member, router } = test.node(1);
  const gate = Promise.withResolvers<void>();
  test.node(1).partition().holdsOffset = true;
  await test.deliver(500);
  const call = member.callMember.bind(member);
  member.callMember = (id, request) => gate.promise.then(() => call(id, request));
  await restart(test, 2, () => test.node(2).disk.items.clear());
  assert.deepEqual([test.ledger.waiting, test.committedOffset], [0, 0n]);
  assert.equal(router.copies.status.countUncopied().get("p"), 3);
  gate.resolve();
  await test.time.advance(1_000);
  assert.equal(router.copies.status.countUncopied().size, 0);
});

Deno.test("finished records rely on their holder while only replays wait", async () => {
  const test = await startCluster();
  const node = test.node(1);
  await test.push(1, sequences(1, 4));
  void node.finish(node.take(1)!, STATUS.dead);
  await test.time.advance(1_000);
  node.partition().holdsOffset = true;
  await test.deliver(500);
  const all = [{ pipelineId: "p", stageId: "" }, new RecordSelection(undefined)] as const;
  void node.router.deadLetters.replay(...all, { after: null, end: null, limit: 10 });
  await test.time.advance(1_000);
  assert.equal(node.ledger.waiting, 1);
  assert.deepEqual(node.router.copies.status.reliances().get("p")?.map(({ count }) => count), [
    3,
    1,
  ]);
});

Deno.test("records count as on one disk until their node can be removed without --force", async () => {
  const test = await TestCluster.start(3);
  await test.push(1, sequences(1, 3));
  const [{ member, router }, gate] = [test.node(1), Promise.withResolvers<void>()];
  const call = member.callMember.bind(member);
  member.callMember = async (id, request) => {
    if (new TextDecoder().decode(request).includes('"complete"')) await gate.promise;
    return await call(id, request);
  };
  await test.allowCopies();
  assert.equal(router.copies.status.countUncopied().get("p"), 3);
  gate.resolve();
  await test.time.advance(100);
  assert.equal(router.copies.status.countUncopied().size, 0);
});

Deno.test("a repeated record arrives once, although its new owner starts before the old one", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 1));
  test.node(1).member.callMember = () => new Promise(() => {});
  assert.deepEqual(await test.push(1, keyed(2, 2), { withinMs: 200 }), ["waits"]);
  test.kill(1);
  assert.deepEqual(await test.push(2, keyed(2, 2)), ["accepted"]);
  await restart(test, 2);
  Reflect.deleteProperty(test.node(1).member, "callMember");
  await test.return(1);
  await test.time.advance(2_000);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("an owner that knows of its loss waits for its holder however long", async () => {
  const test = await TestCluster.start(3);
  const empty = copyDisk(test.node(1));
  await test.allowCopies();
  await test.push(1, keyed(1, 5));
  test.kill(2);
  await restart(test, 1, empty);
  await test.deliver(3 * TAKEOVER_MS);
  assert.deepEqual(findHeldPartitions(test.cluster.leader.state).map((it) => it.nodeId), [2]);
  await test.return(2);
  await test.deliver(2_000);
  assert.deepEqual(test.delivered, payloads(1, 5));
});

for (const role of ["owner", "holder"]) {
  Deno.test(`an older disk of the ${role} waits for the absent node that has the rest`, async () => {
    const test = await startCluster();
    const [older, absent] = role === "owner" ? [1, 2] : [2, 1];
    await test.push(1, keyed(1, 2));
    await test.time.advance(1_000);
    const putBack = copyDisk(test.node(older));
    await test.push(1, keyed(3, 5));
    await test.time.advance(1_000);
    test.kill(absent);
    await restart(test, older, putBack);
    await test.deliver(TAKEOVER_MS);
    await test.push(older, keyed(6, 6));
    await test.deliver(TAKEOVER_MS);
    const held = findHeldPartitions(test.cluster.leader.state);
    assert.deepEqual(held.map((it) => it.nodeId), [absent]);
    await test.return(absent);
    await test.deliver(2_000);
    assert.deepEqual([...new Set(test.delivered)], payloads(1, 6));
  });
}

Deno.test("records that only an older disk and a removed node had are listed as lost", async () => {
  const test = await startCluster();
  const putBack = copyDisk(test.node(1));
  await test.push(1, keyed(1, 2));
  await test.time.advance(1_000);
  test.kill(2);
  await restart(test, 1, putBack);
  await test.time.advance(TAKEOVER_MS);
  await test.remove(2);
  assert.deepEqual(findLostRecords(test.cluster.leader.state).map((it) => it.nodeId), [2]);
});

Deno.test("an owner that comes back older after a planned stop leaves the copies of an absent holder valid", async () => {
  const test = await startCluster();
  const putBack = copyDisk(test.node(1));
  await test.push(1, keyed(1, 3));
  await test.time.advance(1_000);
  test.kill(2);
  const stopped = test.node(1).router.stop();
  await test.time.advance(1_000);
  await stopped;
  await restart(test, 1, putBack);
  await test.deliver(TAKEOVER_MS);
  await test.return(2);
  await test.deliver(3_000);
  assert.deepEqual(test.delivered, payloads(1, 3));
});

Deno.test("an intact disk does not wait for an absent node", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 2));
  await test.time.advance(1_000);
  test.kill(2);
  await restart(test, 1);
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("after a takeover and the owner's return, a backlog is on two disks, once each", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 50, "x".repeat(1_000)));
  const kilobytes = () =>
    test.nodes.map(({ disk }) =>
      Math.round(disk.items.values().reduce((sum, it) => sum + it.payload.length, 0) / 50_000) * 50
    );
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  assert.deepEqual(kilobytes(), [50, 50, 50]);
  await test.return(1);
  await test.time.advance(2_000);
  assert.deepEqual(kilobytes(), [0, 50, 50]);
  test.kill(3);
  await test.time.advance(TAKEOVER_MS);
  await test.return(3);
  await test.time.advance(2_000);
  assert.deepEqual(kilobytes(), [50, 50, 0]);
});

Deno.test("a holder without room leaves the takeover to a node that has some", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 5));
  test.node(2).disk.hasSpace.records = false;
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  assert.equal(test.cluster.leader.state.offsets.ownership("src\x01", 0).owner, 3);
  await test.deliver(500);
  assert.deepEqual(test.delivered, payloads(1, 5));
});

Deno.test("copies that are spread over two full disks are delivered piece by piece", async () => {
  const test = await startCluster();
  const padding = " ".repeat(5_000);
  for (const [from, to, full] of [[1, 4, 3], [5, 6, 2], [7, 9, 3]] as const) {
    for (const id of [2, 3]) test.node(id).disk.hasSpace.records = id !== full;
    await test.push(1, keyed(from, to, padding));
  }
  const { disk } = test.node(2);
  disk.hasSpace.records = false;
  // It has room for the copies of node 3 only when some records have left.
  Object.defineProperty(disk.hasSpace, "outputs", {
    get: () => test.delivered.length > 0,
  });
  test.kill(1);
  await test.deliver(2 * TAKEOVER_MS);
  assert.deepEqual(test.delivered.map((it) => it.trim()), payloads(1, 9));
});

Deno.test("the idempotency keys of other nodes do not hold up an owner with a full disk", async () => {
  for (const hasLostKeys of [false, true]) {
    const test = await startCluster();
    const empty = copyDisk(test.node(1));
    await test.push(1, keyed(1, 3));
    test.node(1).disk.hasSpace.records = false;
    if (hasLostKeys) await test.deliver(1_000);
    await restart(test, 1, hasLostKeys ? empty : undefined);
    assert.deepEqual(findHeldPartitions(test.cluster.leader.state), []);
    assert.ok(test.node(1).router.buffer.source("src").keys.has("3"));
  }
});

Deno.test("the key of a damaged record without a copy is forgotten", async () => {
  const test = await startCluster();
  await test.push(1, keyed(1, 1));
  for (const { store } of test.nodes) {
    store.read = (all) => Promise.resolve(all.map(() => undefined));
  }
  const { writer, buffer } = test.node(1).router;
  assert.deepEqual(await writer.read([...test.node(1).disk.items.keys()]), [undefined]);
  assert.equal(buffer.source("src").keys.has("1"), false);
});

Deno.test("two of five nodes that are lost one after the other lose nothing", async () => {
  const test = await startCluster(5);
  await test.push(1, keyed(1, 5));
  for (const id of [1, 2]) {
    test.kill(id);
    await test.time.advance(2 * TAKEOVER_MS);
  }
  await test.deliver(500);
  assert.deepEqual(test.delivered, payloads(1, 5));
  for (const id of [1, 2]) await test.remove(id);
  assert.deepEqual(findLostRecords(test.cluster.leader.state), []);
});

Deno.test("dead letters get a new copy when their holder stays away", async () => {
  const test = await startCluster(5);
  await test.push(1, sequences(1, 3));
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(2_000);
  test.kill(2);
  await test.time.advance(2 * TAKEOVER_MS);
  assert.deepEqual(test.nodes.map(({ disk }) => disk.deadLetters.size), [3, 3, 3, 0, 0]);
});

Deno.test("lost dead letters come back from a holder that was absent at the start", async () => {
  const test = await startCluster(5);
  const putBack = copyDisk(test.node(1));
  await test.push(1, sequences(1, 3));
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(2_000);
  test.kill(2);
  await restart(test, 1, putBack);
  await test.time.advance(2 * TAKEOVER_MS);
  await test.return(2);
  await test.time.advance(2 * TAKEOVER_MS);
  const counts = test.nodes.map(({ disk }) => disk.deadLetters.size);
  assert.deepEqual([counts[0], counts.reduce((sum, count) => sum + count)], [3, 6]);
});

Deno.test("lost dead letters come back from an absent holder after new ones and another start", async () => {
  const test = await startCluster(5);
  const failAll = async () => {
    void test.node(1).finish(test.node(1).take()!, STATUS.dead);
    await test.time.advance(2_000);
  };
  const putBack = copyDisk(test.node(1));
  await test.push(1, sequences(1, 3));
  await failAll();
  test.kill(2);
  await restart(test, 1, putBack);
  await test.time.advance(2 * TAKEOVER_MS);
  await test.push(1, sequences(4, 7));
  await failAll();
  await restart(test, 1);
  await test.time.advance(2 * TAKEOVER_MS);
  await test.return(2);
  await test.time.advance(2 * TAKEOVER_MS);
  assert.equal(test.node(1).disk.deadLetters.size, 7);
});
