// Backpressure on a node without late writes.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { RECORD_LIMITS } from "../../base/mod.ts";
import { type Slice, STATUS } from "../buffer/mod.ts";
import { TestNode } from "../fixtures_test.ts";

const MIB = 2 ** 20;
const PAYLOAD = Buffer.alloc(MIB);
const RECORD_COUNT = 80;
const FITTING_COUNT = RECORD_LIMITS.unstoredSourceBytes / MIB;
const LONG_MS = 10 * RECORD_LIMITS.finishingMs;

type ReadingOptions = {
  readonly partitionCount?: number;
  readonly onRead?: (node: TestNode) => unknown;
  /** How long the source reads before the test continues. */
  readonly durationMs?: number;
};
type Reading = { readonly node: TestNode; readonly time: VirtualTime; count: number };

/** Reads records of 1 MiB as fast as the node takes them, into the partitions in turn. */
async function startReading(
  { partitionCount = 1, onRead, durationMs = LONG_MS }: ReadingOptions,
): Promise<Reading> {
  const node = new TestNode();
  const time = node.clock = node.timers = new VirtualTime();
  node.hasLateWrites = false;
  await node.plane.propose({ type: "create_pipeline", spec: pipelineOf("p", [["src", "sink"]]) });
  await node.restart();
  const { buffer, copies, reads } = node.router;
  const ids = Array.from({ length: partitionCount }, (_, i) => ({ sourceId: "src", partition: i }));
  void copies.claims.findOwners(ids, () => false);
  await time.advance(200);
  const { signal } = new AbortController();
  const reading: Reading = { node, time, count: 0 };
  void (async () => {
    for (; reading.count < RECORD_COUNT; reading.count++) {
      const partition = buffer.source("src").partition(reading.count % partitionCount);
      const sequence = BigInt(reading.count + 1);
      const record = { sequence, payload: PAYLOAD, position: Buffer.from(`after ${sequence}`) };
      await reads.add(partition, [record], { signal, storage: "late" as const, seal: (it) => it });
      await onRead?.(node);
    }
  })();
  await time.advance(durationMs);
  return reading;
}

Deno.test("a source waits for its sink and stores nothing, with one partition or many", async () => {
  for (const partitionCount of [1, RECORD_COUNT]) {
    const reading = await startReading({ partitionCount });
    const { node, time } = reading;
    assert.deepEqual([reading.count, node.disk.items.size], [FITTING_COUNT, 0]);
    await node.finish(node.take(1)!);
    await time.advance(LONG_MS);
    assert.deepEqual([reading.count, node.disk.items.size], [FITTING_COUNT + 1, 0]);
  }
});

Deno.test("records that a sink holds leave the memory, and are committed with their position", async () => {
  const slices: Slice[] = [];
  const { node, time, count } = await startReading({
    onRead(node) {
      slices.push(node.take(1)!);
      node.router.buffer.hold(slices.at(-1)!, 1);
    },
  });
  const kept = node.partition().numbered.parts().filter(({ run }) => run.memory).toArray();
  assert.deepEqual([count, kept.length, node.disk.items.size], [RECORD_COUNT, 0, 0]);
  for (const slice of slices) {
    node.router.buffer.hold(slice, -1);
    await node.finish(slice);
  }
  await time.advance(LONG_MS);
  const { position } = node.plane.state.offsets.get("src")?.get(0) ?? {};
  assert.equal(Buffer.from(position?.bytes ?? []).toString(), `after ${RECORD_COUNT}`);
  assert.deepEqual([node.ledger.delivered, node.ledger.waiting], [RECORD_COUNT, 0]);
  assert.deepEqual(slices[0]?.parts[0]?.run.stateChanges(0, 1), []);
});

Deno.test("a source waits until dead letters are reported", async () => {
  const letter = { record: { bytes: PAYLOAD, index: 0 }, stageId: "sink", error: "", attempts: 1 };
  const reading = await startReading({
    async onRead(node) {
      const result = { outcomes: STATUS.dead, deadLetters: [letter] };
      await node.router.writer.settle(node.partition(), node.take(1)!, result);
      node.router.onProgress(node.partition());
    },
  });
  const { node, time } = reading;
  const limit = RECORD_LIMITS.unreportedLetterBytes / MIB;
  assert.deepEqual([reading.count, node.disk.items.size], [limit, 0]);
  await node.router.writer.write({ removedDeadLetters: [...node.disk.deadLetters.values()] });
  await time.advance(LONG_MS);
  assert.deepEqual([reading.count, node.ledger.dead], [2 * limit, 2 * limit]);
});

Deno.test("a source stays one batch ahead of a fast pipeline, and reads on if that stalls", async () => {
  const reading = await startReading({ durationMs: 1 });
  const { node, time } = reading;
  for (let taken = 0; taken < 5; taken++) {
    assert.equal(reading.count, taken + 1);
    await node.finish(node.take(1)!);
    await time.advance(RECORD_LIMITS.readAheadWaitMs - 10);
  }
  assert.equal(reading.count, 6);
  await time.advance(10);
  assert.equal(reading.count, 5 + FITTING_COUNT);
});

Deno.test("a finished run leaves the memory before its commit", async () => {
  const { node } = await startReading({});
  const { buffer } = node.router;
  const bytesBefore = buffer.provisional.bytes;
  const slice = node.take(1)!;
  buffer.settle(slice, STATUS.delivered);
  assert.equal(slice.parts[0]?.run.memory, undefined);
  assert.equal(buffer.provisional.bytes, bytesBefore / FITTING_COUNT * (FITTING_COUNT - 1));
  assert.equal(node.partition().committedOffset, 0n);
});
