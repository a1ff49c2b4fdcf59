import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import { YieldingQueue } from "./yielding_queue.ts";

/** A queue whose items take half a slice each. */
function setup(onItem: (item: number) => void = () => {}) {
  const time = new VirtualTime();
  const delivered: (number | string)[] = [];
  const queue = new YieldingQueue<number>({
    timers: time,
    deliver: (item) => {
      delivered.push(item);
      onItem(item);
      return GRPC_LIMITS.sliceBytes / 2;
    },
    end: (error) => void delivered.push(error.message),
  });
  return { queue, time, delivered };
}

Deno.test("the queue yields after a slice and keeps the order", async () => {
  const { queue, time, delivered } = setup();
  for (const item of [1, 2, 3, 4]) queue.push(item);
  assert.deepEqual(delivered, [1, 2]);
  assert.equal(queue.hasWaiting, true);
  queue.push(5);
  queue.end(new Error("over"));
  await time.advance(1);
  assert.deepEqual(delivered, [1, 2, 3, 4, 5, "over"]);
  assert.equal(queue.hasWaiting, false);
});

Deno.test("a closed queue delivers nothing more", async () => {
  const { queue, time, delivered } = setup();
  for (const item of [1, 2, 3]) queue.push(item);
  queue.close();
  queue.push(4);
  queue.end(new Error("over"));
  await time.advance(1);
  assert.deepEqual([delivered, queue.hasWaiting], [[1, 2], false]);
});

Deno.test("closing the queue during a delivery stops it", async () => {
  const { queue, time, delivered } = setup((item) => {
    if (item === 3) queue.close();
  });
  for (const item of [1, 2, 3, 4]) queue.push(item);
  queue.end(new Error("over"));
  await time.advance(1);
  assert.deepEqual(delivered, [1, 2, 3]);
});
