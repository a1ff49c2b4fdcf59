import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import type { DeadLetterReader } from "../dead_letters/dead_letter_reader.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const FILTER = { pipelineId: "p", stageId: "" };
const ALL = new RecordSelection(undefined);
const TAKEOVER_MS = 13_000;

/** Node 1 gets three dead letters. */
async function refuseThree(test: TestCluster): Promise<void> {
  await test.push(1, sequences(1, 3));
  const slice = test.node(1).take();
  assert.ok(slice);
  void test.node(1).finish(slice, STATUS.dead);
  await test.time.advance(1_000);
}

async function startWithDeadLetters(count = 3): Promise<TestCluster> {
  const test = await TestCluster.start(count);
  await test.allowCopies();
  await refuseThree(test);
  return test;
}

/** Of each running node, its own dead letters or its copies of those of `origin`. */
function counts(test: TestCluster, origin?: number): number[] {
  return test.nodes.filter(({ member }) => !member.isDown).map(({ router }) => {
    const reader = origin === undefined ? router.deadLetters : router.deadLettersOf(nodeId(origin));
    return reader.counts().reduce((sum, { count }) => sum + count, 0);
  });
}

async function lose(test: TestCluster, id: number): Promise<void> {
  test.kill(id);
  await test.time.advance(TAKEOVER_MS);
  await test.remove(id);
  await test.time.advance(5_000);
}

Deno.test("the dead letters of an absent node can be listed, and replayed once it is removed", async () => {
  const test = await startWithDeadLetters();
  assert.deepEqual(counts(test), [3, 0, 0]);
  assert.equal(test.node(2).router.deadLetters.bytes, 0);
  const list = (reader: DeadLetterReader) => reader.list(FILTER, undefined, 10, nodeId(1));
  const { records } = await list(test.node(1).router.deadLetters);
  test.kill(1);
  assert.deepEqual((await list(test.node(2).router.deadLettersOf(nodeId(1)))).records, records);

  await lose(test, 1);
  assert.deepEqual([counts(test), counts(test, 1), counts(test, 2)], [[3, 0], [0, 0], [0, 3]]);
  const range = { after: null, end: null, limit: 10 };
  const replayed = test.node(2).router.deadLetters.replay(FILTER, ALL, range);
  await test.time.advance(1_000);
  assert.equal((await replayed).count, 3);
  assert.equal(test.node(2).router.buffer.backlog("p").replays.waiting, 3);
  assert.deepEqual(counts(test, 2), [0, 3], "the copies stay until the replay is delivered");
});

for (const change of ["replay", "discard"] as const) {
  Deno.test(`a holder that returns adopts no dead letter that another has adopted: ${change}`, async () => {
    const test = await startWithDeadLetters(4);
    const origin = nodeId(1);
    test.kill(1);
    const stage = test.node(2).router.deadLettersOf(origin).counts()[0]!;
    const letters = await test.node(2).router.copies.letterStore.list(origin, stage, 0);
    await test.node(3).router.copies.letterStore.handlers["letters/store"]({ origin, letters });
    test.kill(3);
    await lose(test, 1);
    await test.time.advance(TAKEOVER_MS);
    assert.deepEqual(counts(test), [3, 0]);
    const range = { after: null, end: null, limit: 10 };
    const changed = test.node(2).router.deadLetters[change](FILTER, ALL, range);
    await test.time.advance(1_000);
    assert.equal((await changed).count, 3);

    await Promise.all([test.revive(2), test.revive(3)]);
    await test.time.advance(TAKEOVER_MS);
    assert.deepEqual([counts(test), counts(test, 1)], [[0, 0, 0], [0, 0, 0]]);
  });
}

Deno.test("dead letters survive the loss of one node after another", async () => {
  const test = await startWithDeadLetters(5);
  for (const id of [1, 2]) await lose(test, id);
  assert.deepEqual(counts(test), [3, 0, 0]);
});

Deno.test("dead letters get a new copy when their holder is removed", async () => {
  const test = await startWithDeadLetters(4);
  await lose(test, 2);
  assert.deepEqual(counts(test, 1), [0, 3, 0]);
});

Deno.test("after a removal, dead letters count as copied only once their node can be lost", async () => {
  const test = await startWithDeadLetters(4);
  const uncopied = () => test.node(1).router.copies.status.countUncopied().get("p") ?? 0;
  const { letterStore } = test.node(2).router.copies;
  const notice = Promise.withResolvers<void>();
  const handle = letterStore.handlers["letters/complete"];
  const delayed: typeof handle = (request) => notice.promise.then(() => handle(request));
  Object.assign(letterStore.handlers, { "letters/complete": delayed });
  test.kill(4);
  await test.remove(4);
  await test.time.advance(1_000);
  assert.deepEqual([counts(test, 1), uncopied()], [[0, 3, 0], 3]);
  notice.resolve();
  await test.time.advance(5_000);
  assert.deepEqual([letterStore.isComplete(nodeId(1), 1), uncopied()], [true, 0]);
});

Deno.test("a discarded dead letter loses its copy, also on a holder that was away", async () => {
  const test = await startWithDeadLetters();
  const discard = async (limit: number) => {
    const done = test.node(1).router.deadLetters
      .discard(FILTER, ALL, { after: null, end: null, limit });
    await test.time.advance(5_000);
    await done;
  };
  await discard(1);
  assert.deepEqual(counts(test, 1), [0, 2, 0]);
  test.kill(2);
  await discard(1);
  await test.return(2);
  await test.time.advance(5_000);
  assert.equal(counts(test, 1).reduce((a, b) => a + b), 1);
});

Deno.test("dead letters from before the upgrade get a copy", async () => {
  const test = await TestCluster.start(3);
  await refuseThree(test);
  assert.deepEqual(counts(test, 1), [0, 0, 0]);
  await test.allowCopies();
  assert.deepEqual(counts(test, 1), [0, 3, 0]);
  assert.ok(test.node(2).router.copies.letterStore.isComplete(nodeId(1), 0));
});

for (const event of ["replay", "restart", "commit", "move"] as const) {
  Deno.test(`a reused name counts an uncommitted dead record once, if a ${event} comes first`, async () => {
    const test = await TestCluster.start(3);
    await test.allowCopies();
    const node = test.node(1);
    await test.push(1, sequences(1, 3));
    const first = node.take(1)!;
    void node.finish(node.take()!, STATUS.dead);
    await test.time.advance(1_000);
    const { spec } = test.cluster.leader.state.pipelines.get("p")!;
    await test.cluster.commit({
      type: "delete_pipeline",
      pipelineId: "p",
      force: true,
      expectedVersion: 0n,
    });
    await test.cluster.commit({ type: "create_pipeline", spec });
    await test.time.advance(100);
    await test.push(1, sequences(4, 4));
    const none = { delivered: 0, filtered: 0, dead: 0, waiting: 0 };
    assert.deepEqual(test.ledger, { ...none, accepted: 2, waiting: 2 });

    const replay = async (): Promise<void> => {
      void node.router.deadLetters.replay(FILTER, ALL, { after: null, end: null, limit: 10 });
      await test.time.advance(5_000);
    };
    if (event === "replay") await replay();
    if (event === "restart" || event === "move") {
      test.kill(1);
      node.router.copies.stop();
      if (event === "move") await test.deliver(TAKEOVER_MS);
      await test.return(1);
    } else await node.finish(first);
    await test.deliver(1_000);
    assert.equal(test.committedOffset, 4n);
    assert.equal(test.ledger.dead, 0);
    await replay();
    await test.deliver(1_000);
    assert.deepEqual(test.ledger, { ...none, accepted: 4, delivered: 4 });
    assert.equal(test.cluster.leader.state.finishedCounts.get("p")?.get(node.id)?.dead ?? 0, 0);
  });
}

Deno.test("a dead letter that is damaged before it has a copy is replaced by its record", async () => {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  const node = test.node(1);
  await test.push(1, sequences(1, 1));
  for (const id of [2, 3]) test.node(id).disk.hasSpace.outputs = false;
  void node.finish(node.take()!, STATUS.dead);
  await test.time.advance(500);
  test.kill(1);
  node.router.copies.stop();
  for (const id of [2, 3]) test.node(id).disk.hasSpace.outputs = true;
  node.member.isDown = false;
  const started = node.restart();
  const list = node.store.listDeadLetters.bind(node.store);
  node.store.listDeadLetters = async (query) =>
    (await list(query)).map((it) => it.stageId === "sink" ? { ...it, payload: undefined } : it);
  await started;
  await test.time.advance(5_000);
  assert.deepEqual([counts(test), test.committedOffset], [[1, 0, 0], 1n]);
  void node.router.deadLetters.replay(FILTER, ALL, { after: null, end: null, limit: 10 });
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, ["payload 1"]);
  assert.deepEqual(test.ledger, { accepted: 1, delivered: 1, filtered: 0, dead: 0, waiting: 0 });
});

Deno.test("the offset does not pass a dead letter that is on one disk", async () => {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  await test.push(1, sequences(1, 3));
  for (const id of [2, 3]) test.node(id).disk.isFull = true;
  await refuseThree(test);
  assert.equal(test.committedOffset, 0n);
  await test.node(1).restart();
  await test.time.advance(3_000);
  assert.equal(test.committedOffset, 0n);
  test.node(3).disk.isFull = false;
  await test.time.advance(20_000);
  assert.deepEqual([test.committedOffset, counts(test, 1)], [3n, [0, 0, 3]]);
});

/** Nodes 2 and 3 have the same three copies, and node 3 has two more. */
async function startWithTwoHolders(count: number): Promise<TestCluster> {
  const test = await startWithDeadLetters(count);
  test.kill(2);
  await test.time.advance(1_000);
  await test.push(1, sequences(4, 5));
  const slice = test.node(1).take();
  assert.ok(slice);
  void test.node(1).finish(slice, STATUS.dead);
  await test.time.advance(3_000);
  test.kill(1);
  await test.return(2);
  assert.deepEqual(counts(test, 1).slice(0, 2), [3, 5]);
  return test;
}

Deno.test("a dead letter of which two nodes have a copy is adopted once", async () => {
  const test = await startWithTwoHolders(3);
  await lose(test, 1);
  assert.deepEqual([counts(test), counts(test, 1)], [[3, 2], [0, 0]]);
});

Deno.test("a holder that was away at the removal adopts only what no other node has", async () => {
  const test = await startWithTwoHolders(5);
  test.kill(2);
  await lose(test, 1);
  const isComplete = () => test.node(4).router.copies.letterStore.isComplete(nodeId(3), 1);
  assert.ok(!isComplete(), "node 3 has the only copies, so it cannot be removed");
  await test.time.advance(15_000);
  assert.deepEqual([counts(test), isComplete()], [[5, 0, 0], true]);
  await test.return(2);
  await test.time.advance(5_000);
  assert.deepEqual([counts(test), counts(test, 1)], [[0, 5, 0, 0], [0, 0, 0, 0]]);
});

Deno.test("a removed node that still runs does not get its dead letters adopted again", async () => {
  const test = await startWithDeadLetters();
  const members = [...test.cluster.members.keys()];
  await test.cluster.commit({ type: "forget_node", nodeId: nodeId(1), members });
  await test.time.advance(3_000);
  test.node(1).router.copies.driver.onLettersChanged();
  await test.time.advance(3_000);
  assert.deepEqual([counts(test).slice(1), counts(test, 1)], [[3, 0], [0, 0, 0]]);
});

Deno.test("a copy of a dead letter that was handed over is not adopted beside the new one", async () => {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  const refuse = async (id: number, count: number) => {
    const slice = test.node(id).take(count);
    assert.ok(slice);
    void test.node(id).finish(slice, STATUS.dead);
    await test.time.advance(1_000);
  };
  assert.ok(test.node(1).take(1), "the first record holds the offset");
  await refuse(1, 1);
  // Its holder never learns that the dead letter was deleted.
  test.node(1).router.copies.driver.onLettersRemoved = () => {};
  test.node(1).member.isCutOff = true;
  await test.time.advance(TAKEOVER_MS);
  await test.push(3, sequences(3, 3));
  await test.return(1);
  await test.time.advance(2_000);
  await refuse(test.owner!.id, 3);
  assert.equal(test.committedOffset, 3n);
  await lose(test, 1);
  assert.equal(counts(test).reduce((a, b) => a + b), 3);
});

Deno.test("a holder waits for a slow one that the leader still hears", async () => {
  const test = await startWithTwoHolders(3);
  test.node(2).member.lostResponses = Infinity;
  await lose(test, 1);
  await test.time.advance(30_000);
  test.node(2).member.lostResponses = 0;
  await test.time.advance(5_000);
  assert.deepEqual(counts(test), [3, 2]);
});
