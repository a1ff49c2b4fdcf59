// Two nodes have the dead letters of a removed one, as they do for every worker.

import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { sequences } from "../fixtures_test.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";

const ORIGIN = nodeId(1);
const ABSENCE_MS = 13_000;

/** Node 1 is down, and nodes 2 and 3 have copies of its three dead letters. */
async function startWithTwoHolders(): Promise<TestCluster> {
  const test = await TestCluster.start(4);
  await test.allowCopies();
  await test.push(1, sequences(1, 3));
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(1_000);
  test.kill(1);
  const stage = test.node(2).router.deadLettersOf(ORIGIN).counts()[0]!;
  const letters = await test.node(2).router.copies.letterStore.list(ORIGIN, stage, 0);
  const store = test.node(3).router.copies.letterStore.handlers["letters/store"];
  await store({ origin: ORIGIN, letters });
  await test.time.advance(ABSENCE_MS);
  return test;
}

function countOn(test: TestCluster, id: number): { own: number; copies: number } {
  const { router } = test.node(id);
  return {
    own: router.deadLetters.counts()[0]?.count ?? 0,
    copies: router.deadLettersOf(ORIGIN).counts()[0]?.count ?? 0,
  };
}

Deno.test("the second holder keeps its copies until the adopted dead letters have new ones", async () => {
  const test = await startWithTwoHolders();
  const { letters } = test.node(2).router.copies;
  const send = letters.send.bind(letters);
  const delay = Promise.withResolvers<void>();
  letters.send = (...request) => delay.promise.then(() => send(...request));
  await test.remove(1);
  await test.time.advance(ABSENCE_MS);
  assert.deepEqual(countOn(test, 2), { own: 3, copies: 0 });
  assert.deepEqual(countOn(test, 3), { own: 0, copies: 3 });
  delay.resolve();
  await test.time.advance(1_000);
  assert.deepEqual(countOn(test, 3), { own: 0, copies: 0 });
});

Deno.test("the second holder does not adopt what the first has adopted before it stopped", async () => {
  const test = await startWithTwoHolders();
  test.node(3).member.isCutOff = true;
  await test.remove(1);
  await test.time.advance(2 * ABSENCE_MS);
  assert.deepEqual(countOn(test, 2), { own: 3, copies: 0 });
  test.kill(2);
  await test.return(3);
  await test.time.advance(3 * ABSENCE_MS);
  assert.deepEqual(countOn(test, 3), { own: 0, copies: 0 });
});
