import assert from "node:assert/strict";
import { NO_BYTES } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";
import { Unconfirmed } from "./unconfirmed.ts";

Deno.test("a repeated proposal writes its counts again, since the first write may have failed", async () => {
  const test = await TestCluster.start(1);
  await test.push(1, [{ sequence: 1 }]);
  const node = test.node(1);
  const { reads, buffer } = node.router;
  const record = { sequence: 2n, position: NO_BYTES, payload: NO_BYTES };
  const { signal } = new AbortController();
  await reads.add(node.partition(), [record], {
    signal,
    storage: "late" as const,
    seal: (it) => it,
  });
  buffer.settle(node.take()!, STATUS.delivered);
  const unconfirmed = new Unconfirmed(buffer, new Map());
  const notes = unconfirmed.onProposal(node.partition(), 2n);
  assert.equal(notes.length, 1);
  assert.deepEqual(unconfirmed.onProposal(node.partition(), 2n), notes);
});
