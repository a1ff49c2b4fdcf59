import assert from "node:assert/strict";
import { sequences, TestNode } from "../fixtures_test.ts";

Deno.test("a source with new numbers commits whole batches, and continues after the last", async () => {
  const node = await TestNode.start(["src", "sink"]);
  await node.push(sequences(1, 25));
  const [{ positions }, partition] = [node.router, node.partition()];
  const at = (sequence: bigint, byte = 0) => ({ sequence, bytes: Uint8Array.of(byte) });
  for (const sequence of [10n, 20n]) {
    positions.add(partition, at(sequence));
    positions.keep(partition, at(sequence), false);
    positions.commitWhole(partition, sequence);
  }
  const [mark, partlyAccepted] = [at(20n, 1), at(30n)];
  for (const position of [mark, partlyAccepted]) positions.add(partition, position);
  const offsets = () => [5n, 10n, 19n, 20n, 25n].map((it) => positions.offsetFor(partition, it));
  assert.deepEqual(offsets(), [0n, 10n, 10n, 20n, 25n]);
  assert.deepEqual(positions.restart(partition, undefined), mark);
  assert.deepEqual(offsets(), [0n, 10n, 10n, 20n, 25n]);
  assert.deepEqual(positions.at(partition, 99n), mark);
});
