// Crashes and moves after which the ledgers could count a record twice.

import assert from "node:assert/strict";
import { STATUS } from "../buffer/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;

/** Returns the number of replayed dead letters of node 1, or the error. */
async function replay(test: TestCluster, needsCommit?: true): Promise<number | string> {
  const result = test.node(1).router.deadLetters.replay(
    { pipelineId: "p", stageId: "", ...(needsCommit && { needsCommit }) },
    new RecordSelection(undefined),
    { after: null, end: null, limit: 10 },
  ).then(({ count }) => count, String);
  await test.time.advance(2_000);
  return await result;
}

/** The second of two records is a dead letter. `finishFirst` lets the offset pass it. */
async function startWithUncommittedLetter(
  nodeCount: number,
): Promise<{ test: TestCluster; finishFirst: () => Promise<unknown> }> {
  const test = await TestCluster.start(nodeCount);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  const owner = test.node(1);
  const first = owner.take(1)!;
  void owner.finish(owner.take(1)!, STATUS.dead);
  await test.time.advance(1_000);
  return { test, finishFirst: () => owner.finish(first) };
}

/** Node 1 delivers its records, and a commit is due while its disk hangs. Then it crashes. */
async function crashBeforeWrite(test: TestCluster): Promise<void> {
  const owner = test.node(1);
  owner.store.write = () => new Promise(() => {});
  void owner.finish(owner.take()!);
  await test.time.advance(100);
  owner.router.onProgress(owner.partition());
  await test.time.advance(1_000);
  test.kill(1);
  owner.router.copies.stop();
  await test.return(1);
  await test.deliver(3_000);
}

Deno.test("records without numbers count once after a crash before their outcome is written", async () => {
  const test = await TestCluster.start(3);
  test.node(1).makesCopies = false;
  test.node(1).router.copies.stop();
  await test.node(1).restart();
  await test.allowCopies();
  await test.push(1, [{ key: "a" }, { key: "b" }]);
  await crashBeforeWrite(test);
  assert.deepEqual(test.ledger, { accepted: 2, delivered: 2, filtered: 0, dead: 0, waiting: 0 });
});

Deno.test("a replay counts once after a crash before its outcome is written", async () => {
  const { test, finishFirst } = await startWithUncommittedLetter(3);
  test.time.after(500, finishFirst);
  assert.equal(await replay(test), 1);
  await crashBeforeWrite(test);
  assert.deepEqual(test.ledger, { accepted: 2, delivered: 2, filtered: 0, dead: 0, waiting: 0 });
});

Deno.test("--committed replays no dead letter whose record the next owner would deliver again", async () => {
  const { test } = await startWithUncommittedLetter(3);
  assert.match(`${await replay(test, true)}`, /the committed offset has not passed/);
  test.kill(1);
  await test.deliver(TAKEOVER_MS);
  await test.return(1);
  await test.deliver(3_000);
  assert.deepEqual(test.ledger, { accepted: 2, delivered: 2, filtered: 0, dead: 0, waiting: 0 });
});

Deno.test("an uncommitted dead letter is replayed on a single node, and by default", async () => {
  assert.equal(await replay((await startWithUncommittedLetter(1)).test, true), 1);
  assert.equal(await replay((await startWithUncommittedLetter(3)).test), 1);
});

/** Returns the number of dead letters that the other nodes adopt. */
async function loseOwner(test: TestCluster): Promise<number> {
  test.kill(1);
  await test.time.advance(TAKEOVER_MS);
  await test.remove(1);
  await test.time.advance(5_000);
  return [2, 3].flatMap((id) => test.node(id).router.deadLetters.counts())
    .reduce((sum, { count }) => sum + count, 0);
}

async function startWithTwoReplays(): Promise<TestCluster> {
  const test = await TestCluster.start(3);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(1_000);
  assert.equal(await replay(test), 2);
  return test;
}

Deno.test("a replay that ends after a restart does not come back as a dead letter", async () => {
  const test = await startWithTwoReplays();
  const owner = test.node(1);
  owner.router.copies.stop();
  await owner.restart();
  await owner.deliver(1);
  await test.time.advance(1_000);
  assert.equal(await loseOwner(test), 1);
});

Deno.test("a replay that fails just before its node is lost leaves one dead letter", async () => {
  const test = await startWithTwoReplays();
  const owner = test.node(1);
  owner.member.propose = () => new Promise(() => {});
  void owner.finish(owner.take(1)!, STATUS.dead);
  await test.time.advance(1_000);
  assert.equal(await loseOwner(test), 2);
});

Deno.test("records that another owner commits while they are given up get no dead letters", async () => {
  const test = await TestCluster.start(3);
  await test.push(1, sequences(1, 2));
  const node = test.node(1);
  const { writer, deadLetters } = node.router;
  const partition = node.partition();
  partition.endEpoch();
  const slice = partition.take("p", { records: 2, bytes: Infinity })!;
  await writer.applyCommittedOffset(partition, 2n, 0n);
  void writer.giveUp(partition, slice, { stageId: "", error: "deleted" });
  await test.time.advance(5_000);
  assert.deepEqual(deadLetters.counts(), []);
  assert.equal(node.ledger.waiting, 0);
});
