// The edges of the tables "What survives", "Losses" and "Repeats" in docs/guarantees.md.

import assert from "node:assert/strict";
import { findHeldPartitions, findLostRecords } from "../../cluster/state/mod.ts";
import { ClusterRecords } from "../all_nodes/cluster_records.ts";
import type { NodeRemoval } from "../all_nodes/node_removal.ts";
import { STATUS } from "../buffer/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { type ClusterNode, TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;
const ALL_LETTERS = [
  { pipelineId: "p", stageId: "" },
  new RecordSelection(undefined),
  { after: null, end: null, limit: 10 },
] as const;

/** Node 1 owns two records, and node 2 holds their copies. */
async function startWithRecords(nodeCount: number): Promise<TestCluster> {
  const test = await TestCluster.start(nodeCount);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  await test.time.advance(1_000);
  return test;
}

async function startWithDeadLetters(): Promise<TestCluster> {
  const test = await startWithRecords(3);
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(1_000);
  return test;
}

function payloads(...numbers: number[]): string[] {
  return numbers.map((number) => `payload ${number}`);
}

function crash(test: TestCluster, id: number): void {
  test.kill(id);
  test.node(id).router.copies.stop();
}

/** The nodes fail at the same time, and are removed. */
async function lose(test: TestCluster, ...ids: number[]): Promise<void> {
  for (const id of ids) crash(test, id);
  await test.time.advance(TAKEOVER_MS);
  for (const id of ids) await test.remove(id);
  await test.deliver(TAKEOVER_MS);
}

/** The first item of the disk fails its checksum from now on. Returns its bytes. */
function damageFirstItem({ disk, store }: ClusterNode): Uint8Array {
  const [position, { payload }] = disk.items.entries().next().value!;
  const read = store.read.bind(store);
  store.read = async (all) =>
    (await read(all)).map((it, i) => all[i] === position ? undefined : it);
  return payload;
}

/** Replays the dead letters of all running nodes, and returns their number. */
async function replay(test: TestCluster): Promise<number> {
  const replays = test.nodes.filter(({ member }) => !member.isDown)
    .map(({ router }) => router.deadLetters.replay(...ALL_LETTERS));
  await test.time.advance(2_000);
  return (await Promise.all(replays)).reduce((sum, { count }) => sum + count, 0);
}

/** A removal uses no part of a node that delivers records. */
function serveRemovals({ id, member, router, clock, timers }: ClusterNode): NodeRemoval {
  const parts = { nodeId: id, plane: member, records: router, clock, timers, balancer: {} };
  return new ClusterRecords(parts as never).removal;
}

function countLost(test: TestCluster): number {
  return findLostRecords(test.cluster.leader.state).length;
}

for (const [role, id] of [["owner", 1], ["holder", 2]] as const) {
  Deno.test(`numbered records return to the emptied disk of their ${role}`, async () => {
    const test = await startWithRecords(3);
    crash(test, id);
    test.node(id).disk.items.clear();
    test.node(id).disk.notes.clear();
    await test.return(id);
    await test.time.advance(2_000);
    await lose(test, 3 - id);
    assert.deepEqual(test.delivered, payloads(1, 2));
    assert.equal(countLost(test), 0);
  });
}

Deno.test("a damaged record with a number is replaced by its copy", async () => {
  const test = await startWithRecords(3);
  damageFirstItem(test.node(1));
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 2));
  assert.equal(test.committedOffset, 2n);
});

Deno.test("dead letters outlive their node while the other disks are full", async () => {
  const test = await startWithDeadLetters();
  const spaces = [2, 3].map((id) => test.node(id).disk.hasSpace);
  for (const it of spaces) Object.assign(it, { records: false, outputs: false });
  crash(test, 1);
  await test.time.advance(TAKEOVER_MS);
  const { id } = test.node(1);
  const listed = await test.node(2).router.deadLettersOf(id).list(
    ALL_LETTERS[0],
    undefined,
    10,
    id,
  );
  assert.equal(listed.records.length, 2);
  await lose(test, 1);
  for (const it of spaces) Object.assign(it, { records: true, outputs: true });
  await test.time.advance(TAKEOVER_MS);
  assert.equal(await replay(test), 2);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("with two of five nodes absent, delivery waits until both are removed", async () => {
  const test = await startWithRecords(5);
  for (const id of [1, 3]) crash(test, id);
  await test.deliver(2 * TAKEOVER_MS);
  assert.notDeepEqual(findHeldPartitions(test.cluster.leader.state), []);
  await test.remove(3);
  await test.deliver(TAKEOVER_MS);
  assert.equal(test.delivered.length, 0);
  await test.remove(1);
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("two of five nodes that are lost at once lose only what no third node has", async () => {
  const test = await startWithRecords(5);
  // The next copies go to another node.
  test.node(2).disk.hasSpace.records = false;
  await test.push(1, sequences(3, 4));
  await lose(test, 1, 2);
  assert.deepEqual(test.delivered, payloads(3, 4));
  assert.ok(countLost(test) > 0);
});

Deno.test("if owner and holder are lost, a removal needs --force", async () => {
  const test = await startWithRecords(5);
  await test.time.advance(TAKEOVER_MS);
  const removals = test.nodes.map(serveRemovals);
  const asked = test.node(5);
  const removed: unknown[] = [];
  asked.member.changeMembers = (change) => Promise.resolve(removed.push(change) as never);
  const remove = (force: boolean): Promise<number> =>
    removals[4]!.remove(test.node(1).id, force, {});
  for (const id of [1, 2]) crash(test, id);
  await assert.rejects(remove(false), /node 1 does not respond.* use --force/);
  assert.equal(removed.length, 0);
  await remove(true);
  assert.equal(removed.length, 1);
});

Deno.test("a copy with a damaged header loses its own records, and the loss is listed", async () => {
  const test = await startWithRecords(3);
  await test.push(1, sequences(3, 4));
  damageFirstItem(test.node(2)).fill(0xff, 0, 8);
  await lose(test, 1);
  assert.deepEqual(test.delivered, payloads(3, 4));
  assert.equal(countLost(test), 1);
});

Deno.test("a record that is damaged before its copy arrives if its sender repeats it", async () => {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  const owner = test.node(1);
  await test.push(1, [{ key: "first", payload: "first" }]);
  await test.deliver(1_000);
  owner.member.callMember = () => new Promise(() => {});
  const record = { key: "second", payload: "second" };
  assert.deepEqual(await test.push(1, [record], { withinMs: 200 }), ["waits"]);
  // After a restart, only the disk has the record.
  crash(test, 1);
  // The crashed router gives up its requests, which have the record in memory.
  await test.time.advance(3_000);
  Reflect.deleteProperty(owner.member, "callMember");
  owner.member.isDown = false;
  await owner.restart({ waits: false });
  damageFirstItem(owner);
  await test.time.advance(2_000);
  assert.deepEqual(await test.push(1, [record]), ["accepted"]);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, ["first", "damaged", "second"]);
});

Deno.test("replays that wait on a lost node are dead letters again", async () => {
  const test = await startWithDeadLetters();
  assert.equal(await replay(test), 2);
  await lose(test, 1);
  assert.equal(test.delivered.length, 0);
  assert.equal(await replay(test), 2);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("dead letters return if their node is lost before another learns of the discard", async () => {
  const test = await startWithDeadLetters();
  const { member, router, disk } = test.node(1);
  member.callMember = member.propose = () => new Promise<never>(() => {});
  void router.deadLetters.discard(...ALL_LETTERS);
  await test.time.advance(100);
  assert.equal(disk.deadLetters.size, 0);
  await lose(test, 1);
  assert.equal(await replay(test), 2);
  await test.deliver(1_000);
  assert.deepEqual(test.delivered, payloads(1, 2));
});

Deno.test("a replay before its commit arrives twice if its partition moves", async () => {
  const test = await startWithRecords(3);
  const owner = test.node(1);
  assert.ok(owner.take(1), "the first record holds the offset");
  void owner.finish(owner.take(1)!, STATUS.dead);
  await test.time.advance(1_000);
  assert.equal(await replay(test), 1);
  await test.deliver(1_000);
  crash(test, 1);
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered, payloads(2, 1, 2));
});
