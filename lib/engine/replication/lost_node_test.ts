import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { isOnTwoDisks } from "../../cluster/state/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;

async function startCluster(): Promise<TestCluster> {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  return test;
}

/** Node 1 makes a dead letter of its next record. */
async function refuseOne(test: TestCluster): Promise<void> {
  const slice = test.node(1).take(1);
  assert.ok(slice);
  void test.node(1).finish(slice, STATUS.dead);
  await test.time.advance(1_000);
}

for (const waitMs of [0, TAKEOVER_MS]) {
  Deno.test(`a dead letter above the offset goes with its node, removed after ${waitMs} ms`, async () => {
    const test = await startCluster();
    await test.push(1, sequences(1, 3));
    await refuseOne(test);
    assert.ok(test.node(1).take(1), "the second record holds the offset");
    await refuseOne(test);
    test.kill(1);
    await test.deliver(waitMs);
    await test.remove(1);
    await test.deliver(5_000);
    assert.deepEqual(test.delivered, ["payload 2", "payload 3"]);
    const counts = [2, 3].flatMap((id) => test.node(id).router.deadLetters.counts());
    assert.deepEqual(counts.map(({ count }) => count), [1]);
  });
}

Deno.test("the replicated ledger counts a replay as dead until it is finished", async () => {
  const test = await startCluster();
  await test.push(1, sequences(1, 2));
  await refuseOne(test);
  const second = test.node(1).take(1);
  assert.ok(second);
  const [filter, range] = [{ pipelineId: "p", stageId: "" }, { after: null, end: null, limit: 1 }];
  await test.node(1).router.deadLetters.replay(filter, new RecordSelection(undefined), range);
  await test.node(1).finish(second);
  await test.time.advance(1_000);
  const counts = () => test.cluster.leader.state.finishedCounts.get("p")?.get(nodeId(1));
  assert.deepEqual(counts(), { pipelineId: "p", delivered: 1, filtered: 0, dead: 1 });
  await test.node(1).restart();
  await test.deliver(1_000);
  assert.deepEqual(counts(), { pipelineId: "p", delivered: 2, filtered: 0, dead: 0 });
});

Deno.test("a partition that was not copied gets copies when a source pushes to it", async () => {
  const test = await startCluster();
  const { placement } = test.node(1).router.copies;
  const { state } = test.cluster.leader;
  // As if a built-in source without copies had the name.
  placement.needsCopies = (id) => placement.isPushed(id);
  placement.isPushed = () => false;
  await test.push(1, sequences(1, 1));
  await test.time.advance(1_000);
  assert.equal(isOnTwoDisks(state, state.offsets.ownership("src", 0)), false);
  placement.isPushed = () => true;
  await test.push(1, sequences(2, 2));
  await test.time.advance(1_000);
  assert.ok(isOnTwoDisks(state, state.offsets.ownership("src", 0)));
});

Deno.test("a source without pipelines counts as pushed only if it was copied", async () => {
  const test = await startCluster();
  for (const [sourceId, isWanted] of [["pushed", true], ["read", false]] as const) {
    const partitions = [{ sourceId, partition: 0, epoch: 0 }];
    const copies = { isWanted, members: [1, 2, 3].map(nodeId) };
    await test.cluster.commit({ type: "claim_partitions", nodeId: nodeId(1), partitions, copies });
    await test.time.advance(1_000);
    assert.equal(test.node(2).router.copies.placement.isPushed(sourceId), isWanted);
  }
});

Deno.test("a holder refuses the copies of an owner that was replaced", async () => {
  const test = await startCluster();
  await test.push(1, sequences(1, 1));
  const epochOf = () => test.cluster.leader.state.offsets.ownership("src", 0).epoch;
  const replaced = epochOf();
  test.kill(1);
  await test.deliver(TAKEOVER_MS);
  const { router: { copies }, disk } = test.node(3);
  const send = async (epoch: number) => {
    const head = { sourceId: "src", partition: 0, epoch, first: 2n, last: 2n, count: 1 };
    const copy = { head, content: Uint8Array.of(1) };
    const refusals = await copies.createHandlers().records([copy]);
    return { refused: refusals.length, stored: disk.items.size };
  };
  assert.deepEqual(await send(replaced), { refused: 1, stored: 0 });
  assert.deepEqual(await send(epochOf()), { refused: 0, stored: 1 });
});

Deno.test("a mark is refused if a node was removed that the owner did not know of", async () => {
  const test = await startCluster();
  await test.push(1, sequences(1, 1));
  for (const id of [1, 2]) test.kill(id);
  await test.remove(2);
  const { state } = test.cluster.leader;
  const partitions = [{ sourceId: "src", partition: 0, ...state.offsets.ownership("src", 0) }];
  for (const removalCount of [0, 1]) {
    const mark = { nodeId: nodeId(1), change: "mark", removalCount, partitions } as const;
    await test.cluster.commit({ type: "set_copies", ...mark });
    assert.equal(isOnTwoDisks(state, state.offsets.ownership("src", 0)), removalCount === 1);
  }
});

Deno.test("a node that learns of a takeover from a snapshot settles, although it has no records", async () => {
  const test = await TestCluster.start(4);
  await test.allowCopies();
  await test.push(1, sequences(1, 3));
  const { member } = test.node(4);
  member.isCutOff = true;
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  const earlier = () => test.cluster.leader.state.offsets.ownership("src", 0).earlier;
  assert.deepEqual(earlier().toSorted(), [1, 4]);
  await member.asSnapshot(() => test.return(4));
  await test.time.advance(2_000);
  assert.deepEqual(earlier(), [1]);
  await test.deliver(2_000);
  assert.deepEqual(test.delivered, ["payload 1", "payload 2", "payload 3"]);
});
