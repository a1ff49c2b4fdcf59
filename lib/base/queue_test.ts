import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Queue } from "./queue.ts";

Deno.test("a queue behaves like an array", async () => {
  const step = fc.oneof(
    fc.record({ type: fc.constantFrom("push" as const, "unshift" as const), count: fc.nat(1_500) }),
    fc.record({ type: fc.constant("clear" as const), count: fc.constant(0) }),
  );
  await fc.assert(fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
    const queue = new Queue<number>();
    const model: number[] = [];
    for (const { type, count } of steps) {
      if (type === "clear") {
        queue.clear();
        model.length = 0;
      } else {
        for (let i = 0; i < count; i++) {
          queue[type](i);
          model[type](i);
        }
      }
      for (let i = 0; i < count / 2; i++) assert.equal(queue.shift(), model.shift());
      assert.equal(queue.first, model[0]);
      assert.equal(queue.size, model.length);
    }
    while (model.length > 0) assert.equal(queue.shift(), model.shift());
    assert.equal(queue.shift(), undefined);
  }));
});
