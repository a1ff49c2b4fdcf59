import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  findHeldPartitions,
  findLostRecords,
  getPublicPartitions,
  internalSourceOf,
  isOnTwoDisks,
} from "../../cluster/state/mod.ts";
import { sequences, type TestRecord } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;

/** Records without numbers. */
function keyed(from: number, to: number): TestRecord[] {
  return sequences(from, to).map(({ sequence: n }) => ({
    key: `key ${n}`,
    payload: `payload ${n}`,
  }));
}

const KINDS = { numbered: sequences, unnumbered: keyed } as const;

function payloads(from: number, to: number): string[] {
  return sequences(from, to).map(({ sequence }) => `payload ${sequence}`);
}

async function startCluster(count = 3): Promise<TestCluster> {
  const test = await TestCluster.start(count);
  await test.allowCopies();
  return test;
}

function allAre(status: string, statuses: readonly string[]): void {
  assert.deepEqual(new Set(statuses), new Set([status]));
}

function isProtected({ cluster: { leader: { state } } }: TestCluster, kind: string): boolean {
  const sourceId = kind === "numbered" ? "src" : internalSourceOf("src");
  return isOnTwoDisks(state, state.offsets.ownership(sourceId, 0));
}

for (const [kind, recordsOf] of Object.entries(KINDS)) {
  Deno.test(`${kind} records are delivered in order without their owner, and counted once`, async () => {
    const test = await startCluster();
    for (let n = 1; n <= 9; n += 3) allAre("accepted", await test.push(1, recordsOf(n, n + 2)));
    test.kill(1);
    await test.deliver(TAKEOVER_MS);
    assert.deepEqual(test.delivered, payloads(1, 9));
    allAre("accepted", await test.push(3, recordsOf(10, 11)));
    allAre("duplicate", await test.push(3, recordsOf(1, 11)));
    assert.deepEqual(findHeldPartitions(test.cluster.leader.state), []);
    await test.return(1);
    await test.deliver(3_000);
    assert.deepEqual(test.delivered, payloads(1, 11));
    assert.deepEqual(test.ledger, {
      accepted: 11,
      delivered: 11,
      filtered: 0,
      dead: 0,
      waiting: 0,
    });
    assert.deepEqual(test.nodes.map(({ disk }) => disk.items.size), [0, 0, 0], "no copy is left");
  });

  Deno.test(`${kind} records survive the loss of one node after another`, async () => {
    const test = await startCluster(4);
    allAre("accepted", await test.push(1, recordsOf(1, 5)));
    for (const id of [1, 2]) {
      test.kill(id);
      await test.time.advance(TAKEOVER_MS);
      await test.remove(id);
      await test.time.advance(2_000);
      assert.ok(isProtected(test, kind));
    }
    await test.deliver(2_000);
    assert.deepEqual(test.delivered, payloads(1, 5));
    assert.deepEqual(findLostRecords(test.cluster.leader.state), []);
  });

  Deno.test(`${kind} records that wait get a copy once all nodes know copies`, async () => {
    const test = await TestCluster.start(3);
    for (let n = 1; n <= 5; n++) allAre("accepted", await test.push(1, recordsOf(n, n)));
    assert.equal(test.node(2).disk.items.size, 0);
    await test.allowCopies();
    allAre("accepted", await test.push(2, recordsOf(6, 7)));
    await test.time.advance(1_000);
    assert.ok(isProtected(test, kind));
    test.kill(1);
    await test.deliver(TAKEOVER_MS);
    assert.deepEqual(test.delivered, payloads(1, 7));
  });

  // So they are on a node that was restored, or was the last one of its cluster.
  Deno.test(`${kind} records get copies again after these were off`, async () => {
    const test = await startCluster();
    allAre("accepted", await test.push(1, recordsOf(1, 3)));
    for (const makesCopies of [false, true]) {
      for (const node of test.nodes) {
        node.router.copies.stop();
        node.makesCopies = makesCopies;
        await node.restart();
      }
      await test.time.advance(2_000);
      assert.equal(isProtected(test, kind), makesCopies);
    }
    allAre("accepted", await test.push(1, recordsOf(4, 5)));
    test.kill(1);
    await test.deliver(TAKEOVER_MS);
    assert.deepEqual(test.delivered, payloads(1, 5));
  });

  Deno.test(`${kind} records get no ack while no other node can store them`, async () => {
    const test = await startCluster();
    allAre("accepted", await test.push(1, recordsOf(1, 1)));
    test.node(2).disk.isFull = true;
    allAre("accepted", await test.push(1, recordsOf(2, 2), { withinMs: 1_000 }));
    test.node(3).disk.isFull = true;
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(await test.push(1, recordsOf(3, 3), { withinMs: 5_000 }), ["waits"]);
    }
    assert.match(test.node(1).router.copies.holders.problem?.reason ?? "", /no other node stores/);
    test.node(3).disk.isFull = false;
    allAre("duplicate", await test.push(1, recordsOf(3, 3)));
    test.node(2).disk.isFull = false;
    test.kill(1);
    await test.deliver(TAKEOVER_MS);
    assert.deepEqual(test.delivered, payloads(1, 3));
  });

  Deno.test(`after a planned stop, ${kind} records go on at once`, async () => {
    const test = await startCluster();
    allAre("accepted", await test.push(1, recordsOf(1, 3)));
    const stopped = test.node(1).router.stop();
    await test.time.advance(100);
    await stopped;
    test.kill(1);
    allAre("accepted", await test.push(3, recordsOf(4, 4), { withinMs: 500 }));
    await test.deliver(500);
    assert.deepEqual(test.delivered, payloads(1, 4));
  });

  Deno.test(`the loss of owner and holder of ${kind} records is reported`, async () => {
    const test = await startCluster(5);
    allAre("accepted", await test.push(1, recordsOf(1, 3)));
    for (const id of [1, 2]) test.kill(id);
    for (const id of [1, 2]) await test.remove(id);
    const [loss] = findLostRecords(test.cluster.leader.state);
    assert.deepEqual(loss, { sourceId: "src", partition: 0, nodeId: 2, afterOffset: 0n });
  });
}

Deno.test("a new owner knows the keys of records that were finished before", async () => {
  const test = await startCluster();
  allAre("accepted", await test.push(1, keyed(1, 3)));
  await test.deliver(1_000);
  await test.return(2);
  await test.node(2).restart();
  test.kill(1);
  // Node 2 is the holder, and node 3 takes over.
  allAre("duplicate", await test.push(3, keyed(1, 3)));
  const { offset, ownership } = getPublicPartitions(test.cluster.leader.state, "src").get(0) ?? {};
  assert.deepEqual([offset, ownership?.owner], [0n, 3]);
});

Deno.test("the key of a record that got no ack does not outlive the record", async () => {
  const test = await startCluster();
  allAre("accepted", await test.push(1, keyed(1, 1)));
  for (const id of [2, 3]) test.kill(id);
  assert.deepEqual(await test.push(1, keyed(2, 2), { withinMs: 500 }), ["waits"]);
  test.kill(1);
  for (const id of [2, 3]) test.node(id).member.isDown = false;
  allAre("accepted", await test.push(2, keyed(3, 3)));
  await test.deliver(1_000);
  await test.return(1);
  await test.deliver(2_000);
  allAre("accepted", await test.push(1, keyed(2, 2)));
  await test.deliver(500);
  assert.deepEqual(test.delivered, ["payload 1", "payload 3", "payload 2"]);
});

Deno.test("a reset makes the copies of an absent holder void", async () => {
  const test = await startCluster();
  allAre("accepted", await test.push(1, sequences(1, 5)));
  test.kill(2);
  await test.deliver(1_000);
  await test.node(1).router.partitions.resetOffset({ sourceId: "src", partition: 0 }, 0n, {});
  allAre("accepted", await test.push(1, [{ sequence: 1, payload: "new" }]));
  await test.return(2);
  test.kill(1);
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered.slice(5), ["new"]);
});

Deno.test("a damaged copy waits for its owner, whose removal loses only the damaged record", async () => {
  const test = await startCluster();
  allAre("accepted", await test.push(1, sequences(1, 4)));
  const { store } = test.node(2);
  const [position, { payload }] = test.node(2).disk.items.entries().next().value!;
  const read = store.read.bind(store);
  store.read = async (all) =>
    (await read(all)).map((it, i) => all[i] === position ? undefined : it);
  payload[Buffer.from(payload).indexOf("payload 2")]! ^= 1;
  test.kill(1);
  await test.deliver(TAKEOVER_MS);
  const { state } = test.cluster.leader;
  assert.deepEqual(findHeldPartitions(state).map(({ nodeId }) => nodeId), [1]);
  await test.remove(1);
  assert.equal(findLostRecords(state).length, 1);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, ["payload 1", "payload 3", "payload 4"]);
});

Deno.test("an owner that starts again and again sends its holder nothing", async () => {
  const test = await startCluster();
  for (let n = 1; n <= 5; n++) allAre("accepted", await test.push(1, sequences(n, n)));
  const positions = [...test.node(2).disk.items.keys()];
  for (let i = 0; i < 3; i++) {
    await test.node(1).restart();
    await test.time.advance(1_000);
  }
  assert.deepEqual([...test.node(2).disk.items.keys()], positions);
});

Deno.test("with copies turned off, no other node stores anything", async () => {
  const test = await TestCluster.start(3);
  for (const node of test.nodes) {
    node.router.copies.stop();
    node.makesCopies = false;
    await node.restart();
  }
  await test.allowCopies();
  allAre("accepted", await test.push(1, [...sequences(1, 2), ...keyed(3, 4)]));
  assert.deepEqual(test.nodes.map(({ disk }) => disk.items.size), [4, 0, 0]);
});
