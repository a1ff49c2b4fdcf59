// The rows of "What survives" in docs/guarantees.md, for the records of a built-in source and for dead letters.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { RECORD_LIMITS } from "../../base/mod.ts";
import { findLostRecords } from "../../cluster/state/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { type ClusterNode, TestCluster } from "../ownership/fixtures_test.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { countUnaccepted, withoutUnaccepted } from "../dispatch/unaccepted.ts";

const TAKEOVER_MS = 13_000;
const { signal } = new AbortController();

/** The pipeline of the fixture has no built-in source, so its nodes would not look for positions. */
function expectPositions({ router }: ClusterNode): void {
  router.copies.placement.mayBeRead = () => true;
}

/** Node 1 owns the partition, and node 2 gets its copies. */
async function start(): Promise<TestCluster> {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  test.nodes.forEach(expectPositions);
  void test.node(1).router.copies.claims.findOwners(
    [{ sourceId: "src", partition: 0 }],
    () => false,
  );
  await test.time.advance(200);
  return test;
}

/** Node 1 reads these records, which wait until they are stored. */
async function read(test: TestCluster, ...numbers: number[]): Promise<void> {
  const node = test.node(1);
  const records = numbers.map((n) => ({
    sequence: BigInt(n),
    payload: Buffer.from(`${n}`),
    position: Buffer.from(`after ${n}`),
  }));
  const reading = { signal, storage: "late" as const, seal: (it: Uint8Array) => it };
  void node.router.reads.add(node.partition(), records, reading).catch(() => {});
  await test.time.advance(2 * RECORD_LIMITS.unstoredMs);
}

function acceptedOn({ router, ledger }: ClusterNode): number {
  return withoutUnaccepted(ledger, countUnaccepted(router).get("p")).accepted;
}

/** Where the source of this node would continue. */
async function positionOn(node: ClusterNode): Promise<string> {
  await node.router.positions.load(node.partition());
  return Buffer.from(node.router.positions.latest(node.partition())?.bytes ?? []).toString();
}

/** Returns a function that puts the disk back to its present content. */
function copyDisk({ disk }: ClusterNode): () => void {
  const content = {
    items: new Map(disk.items),
    notes: new Map(disk.notes),
    deadLetters: new Map(disk.deadLetters),
  };
  return () => void Object.assign(disk, content);
}

function crash(test: TestCluster, id: number): void {
  test.kill(id);
  test.node(id).router.copies.stop();
}

async function restart(test: TestCluster, id: number, damage: () => void): Promise<void> {
  crash(test, id);
  damage();
  await test.return(id);
  expectPositions(test.node(id));
  await test.time.advance(2_000);
}

async function refuse(test: TestCluster, count: number): Promise<void> {
  const node = test.node(1);
  void node.finish(node.take(count)!, STATUS.dead);
  await test.time.advance(1_000);
}

/** Replays the dead letters of a node, and returns their payloads. */
async function replay(test: TestCluster, id: number): Promise<string[]> {
  const { router } = test.node(id);
  const replayed = router.deadLetters.replay(
    { pipelineId: "p", stageId: "" },
    new RecordSelection(undefined),
    { after: null, end: null, limit: 10 },
  );
  await test.time.advance(1_000);
  await replayed;
  const before = test.delivered.length;
  await test.deliver(1_000);
  return test.delivered.slice(before).sort();
}

for (const [role, id] of [["owner", 1], ["holder", 2]] as const) {
  Deno.test(`the records and the position of a built-in source outlive an older disk of the ${role}`, async () => {
    const test = await start();
    await read(test, 10, 20);
    const putBack = copyDisk(test.node(id));
    await read(test, 30, 40);
    assert.equal(acceptedOn(test.node(1)), 4);
    await restart(test, id, putBack);
    assert.equal(await positionOn(test.node(1)), "after 40");
    // Only the disk that was refilled is left, or the copies that it has made.
    crash(test, 1);
    await test.time.advance(TAKEOVER_MS);
    await test.deliver(TAKEOVER_MS);
    assert.deepEqual(test.delivered, ["10", "20", "30", "40"]);
    assert.equal(await positionOn(test.owner!), "after 40");
    assert.deepEqual(findLostRecords(test.cluster.leader.state), []);
  });
}

Deno.test("while most nodes are down, a built-in source keeps its records and dead letters, and accepts none", async () => {
  const test = await start();
  await read(test, 10, 20, 30);
  await refuse(test, 1);
  for (const id of [2, 3]) crash(test, id);
  test.node(1).member.isCutOff = true;
  await read(test, 40);
  await test.time.advance(TAKEOVER_MS);
  assert.equal(acceptedOn(test.node(1)), 3);
  for (const id of [1, 2, 3]) await test.return(id);
  await test.deliver(TAKEOVER_MS);
  // The source reads the last record again, unless the node has kept it.
  const isKept = await positionOn(test.owner!) === "after 40";
  assert.deepEqual(test.delivered, isKept ? ["20", "30", "40"] : ["20", "30"]);
  assert.deepEqual(await replay(test, 1), ["10"]);
});

for (const [role, id] of [["owner", 1], ["holder", 2]] as const) {
  Deno.test(`a dead letter that is damaged on its ${role} is replaced from the other disk`, async () => {
    const test = await start();
    await read(test, 10, 20, 30);
    await refuse(test, 3);
    const { deadLetters } = test.node(id).disk;
    const [key, letter] = [...deadLetters][1]!;
    await restart(test, id, () => deadLetters.set(key, { ...letter, payload: undefined as never }));
    // Only the disk that was damaged is left.
    crash(test, 3 - id);
    await test.time.advance(TAKEOVER_MS);
    await test.remove(3 - id);
    await test.time.advance(5_000);
    assert.deepEqual(await replay(test, id), ["10", "20", "30"]);
  });
}
