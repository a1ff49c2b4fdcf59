import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import { SendQueue } from "./send_queue.ts";

function setup() {
  const time = new VirtualTime();
  const writes: { bytes: Buffer; complete: () => void }[] = [];
  const queue = new SendQueue((bytes, complete) => writes.push({ bytes, complete }), time);
  return { time, writes, queue };
}

Deno.test("a queue is full until the client has taken its messages, one slice at a time", async () => {
  const { writes, queue } = setup();
  const events: string[] = [];
  for (const fill of [1, 2]) queue.push(Buffer.alloc(GRPC_LIMITS.sliceBytes, fill));
  queue.onRoom(() => events.push("room"));
  queue.flush(() => events.push("flushed"));
  await settled();
  assert.deepEqual([writes.length, queue.isFull, events], [1, true, []]);
  writes[0]!.complete();
  assert.deepEqual([writes[1]!.bytes[0], queue.isFull, events], [2, true, ["flushed"]]);
  writes[1]!.complete();
  assert.deepEqual([queue.unsentBytes, events], [0, ["flushed", "room"]]);
});

Deno.test("a message for a stalled client does not keep its pool in memory", async () => {
  const { time, writes, queue } = setup();
  queue.push(Buffer.from("first"));
  await settled();
  await time.advance(GRPC_LIMITS.stalledMs);
  assert.equal(queue.waitedMs, GRPC_LIMITS.stalledMs);
  queue.push(Buffer.alloc(8_192, "a").subarray(10, 12));
  writes[0]!.complete();
  const { bytes } = writes[1]!;
  assert.deepEqual([String(bytes), bytes.buffer.byteLength, queue.waitedMs], ["aa", 2, 0]);
});

Deno.test("a discarded queue wakes its sender, and writes nothing more", async () => {
  const { writes, queue } = setup();
  for (let i = 0; i < 2; i++) queue.push(Buffer.alloc(GRPC_LIMITS.sliceBytes));
  await settled();
  let isAwake = false;
  queue.onRoom(() => isAwake = true);
  queue.discard();
  writes[0]!.complete();
  assert.deepEqual([isAwake, writes.length, queue.unsentBytes], [true, 1, 0]);
});
