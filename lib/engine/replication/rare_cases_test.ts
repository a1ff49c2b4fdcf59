// Rare failures that need several nodes.

import assert from "node:assert/strict";
import { STATUS } from "../buffer/mod.ts";
import { RecordSelection } from "../dead_letters/record_selection.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const TAKEOVER_MS = 13_000;
const PAYLOADS = ["payload 1", "payload 2"];

/** Node 1 owns two records, and node 2 holds their copies. */
async function startWithRecords(nodeCount: number): Promise<TestCluster> {
  const test = await TestCluster.start(nodeCount);
  await test.allowCopies();
  await test.push(1, sequences(1, 2));
  return test;
}

Deno.test("an owner that is suspended during a call repeats only that batch", async () => {
  const test = await startWithRecords(3);
  const owner = test.node(1);
  const inFlight = owner.take(1);
  assert.ok(inFlight);
  owner.member.isDown = true;
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered, PAYLOADS);

  owner.member.isDown = false;
  assert.deepEqual(await owner.finish(inFlight), ["payload 1"]);
  await test.deliver(3_000);
  assert.deepEqual(test.delivered, PAYLOADS);
});

Deno.test("a call that ends with the lease says why, and that it can repeat records", async () => {
  const test = await startWithRecords(3);
  const { router, member } = test.node(1);
  const { callSignal } = router;
  member.isDown = true;
  await test.time.advance(TAKEOVER_MS);
  assert.throws(() => callSignal.throwIfAborted(), /no contact with a majority; .* arrive twice/);
});

for (const loss of ["an older disk", "the loss of their node"]) {
  Deno.test(`discarded dead letters stay away after ${loss}`, async () => {
    const test = await startWithRecords(3);
    const owner = test.node(1);
    void owner.finish(owner.take()!, STATUS.dead);
    await test.time.advance(1_000);
    const older = {
      items: new Map(owner.disk.items),
      notes: new Map(owner.disk.notes),
      deadLetters: new Map(owner.disk.deadLetters),
    };
    const discarded = owner.router.deadLetters.discard(
      { pipelineId: "p", stageId: "" },
      new RecordSelection(undefined),
      { after: null, end: null, limit: 1 },
    );
    // Its holder still has the copy.
    await test.time.advance(100);
    assert.equal((await discarded).count, 1);

    test.kill(1);
    owner.router.copies.stop();
    Object.assign(owner.disk, older);
    if (loss === "an older disk") await test.return(1);
    else await test.remove(1);
    await test.time.advance(5_000);
    const counts = test.nodes.filter(({ member }) => !member.isDown)
      .flatMap(({ router }) => router.deadLetters.counts());
    assert.deepEqual(counts.map(({ count }) => count), [1]);
  });
}

Deno.test("with two of five nodes absent, delivery waits until one is back", async () => {
  const test = await startWithRecords(5);
  for (const id of [1, 3]) test.kill(id);
  await test.deliver(2 * TAKEOVER_MS);
  assert.equal(test.delivered.length, 0);
  await test.return(3);
  await test.deliver(TAKEOVER_MS);
  assert.deepEqual(test.delivered, PAYLOADS);
});
