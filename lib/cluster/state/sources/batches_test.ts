import assert from "node:assert/strict";
import { nodeId, PARTITION_BATCH_LIMITS, RAFT_LIMITS } from "../../../base/mod.ts";
import { decodeCommand, encodeCommand } from "../command_codec.ts";
import { inPartitionBatches } from "./batches.ts";
import type { PartitionEpoch, SourceCommand } from "./commands.ts";

const ONE = nodeId(1);

function partitions(count: number, sourceId: (i: number) => string, epoch = 0): PartitionEpoch[] {
  return Array.from({ length: count }, (_, i) => ({ sourceId: sourceId(i), partition: i, epoch }));
}

function sizeOf(command: SourceCommand): number {
  const bytes = encodeCommand({ at: 1, command });
  assert.deepEqual(decodeCommand(bytes).command, command);
  return bytes.length;
}

Deno.test("100,000 partitions are claimed by three log entries", () => {
  const all = partitions(100_000, () => "orders", 4_000_000);
  const batches = [...inPartitionBatches(all)];
  assert.equal(batches.length, 3);
  assert.deepEqual(batches.flat(), all);
  for (const partitions of batches) {
    const size = sizeOf({ type: "claim_partitions", nodeId: ONE, partitions });
    assert.ok(size <= RAFT_LIMITS.entryBytes, `${size} bytes`);
  }
});

Deno.test("a batch has at most the limit of partitions", () => {
  const limit = PARTITION_BATCH_LIMITS.partitions;
  const lengths = (count: number) =>
    [...inPartitionBatches(partitions(count, () => "s"))].map(({ length }) => length);
  assert.deepEqual(lengths(limit), [limit]);
  assert.deepEqual(lengths(limit + 1), [limit, 1]);
  assert.deepEqual(lengths(0), []);
});

Deno.test("batches with offsets and with long source ids fit into a log entry", () => {
  const offset = 2n ** 64n - 1n;
  const offsets = partitions(40_000, () => "orders", 2 ** 40).map((one) => ({ ...one, offset }));
  const sizes = [...inPartitionBatches(offsets)].map((offsets) =>
    sizeOf({ type: "commit_partition_offsets", nodeId: ONE, offsets })
  );
  const many = partitions(5_000, (i) => `${i}${"\u20ac".repeat(250)}`, 2 ** 40);
  for (const partitions of inPartitionBatches(many)) {
    sizes.push(sizeOf({ type: "settle_partitions", nodeId: ONE, partitions }));
  }
  assert.ok(sizes.length > 2);
  for (const size of sizes) assert.ok(size <= RAFT_LIMITS.entryBytes, `${size} bytes`);
});
