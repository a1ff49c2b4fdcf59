import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { ReadIndex } from "./read_index.ts";

const [ONE, TWO] = [nodeId(1), nodeId(2)];

Deno.test("no round starts without a waiting read", () => {
  const reads = new ReadIndex();
  assert.ok(!reads.startRound(7));
  assert.equal(reads.round, 0);
  assert.equal(reads.completeRound(100), undefined);
});

Deno.test("a round serves all reads that were waiting at its start, with the commit index of that time", () => {
  const reads = new ReadIndex();
  reads.add({ from: ONE, id: 1 });
  reads.add({ from: TWO, id: 1 });
  assert.ok(reads.startRound(7));
  assert.equal(reads.round, 1);
  assert.equal(reads.completeRound(0), undefined);
  const ready = reads.completeRound(1);
  assert.deepEqual(ready, { index: 7, reads: [{ from: ONE, id: 1 }, { from: TWO, id: 1 }] });
  assert.equal(reads.completeRound(1), undefined);
});

Deno.test("a read that arrives during a round waits for the next round and gets a newer index", () => {
  const reads = new ReadIndex();
  reads.add({ from: ONE, id: 1 });
  reads.startRound(7);
  reads.add({ from: ONE, id: 2 });
  assert.ok(!reads.startRound(8));
  assert.deepEqual(reads.completeRound(1)?.reads, [{ from: ONE, id: 1 }]);
  assert.equal(reads.completeRound(1), undefined);
  assert.ok(reads.startRound(9));
  assert.equal(reads.completeRound(1), undefined);
  assert.deepEqual(reads.completeRound(2), { index: 9, reads: [{ from: ONE, id: 2 }] });
});

Deno.test("an answer to a later round completes an earlier one", () => {
  const reads = new ReadIndex();
  reads.add({ from: ONE, id: 1 });
  reads.startRound(7);
  assert.deepEqual(reads.completeRound(5)?.index, 7);
});

Deno.test("takeAll returns running and waiting reads once", () => {
  const reads = new ReadIndex();
  reads.add({ from: ONE, id: 1 });
  reads.startRound(7);
  reads.add({ from: TWO, id: 2 });
  assert.deepEqual(reads.takeAll(), [{ from: ONE, id: 1 }, { from: TWO, id: 2 }]);
  assert.deepEqual(reads.takeAll(), []);
  assert.equal(reads.completeRound(1), undefined);
});
