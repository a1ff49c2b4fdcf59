import assert from "node:assert/strict";
import { VirtualTime } from "../../tests/support/virtual_time.ts";
import { SharedCalls } from "./shared_calls.ts";

Deno.test("calls that arrive during a group share the next one, and a failure ends only its group", async () => {
  const groups: number[][] = [];
  const calls = new SharedCalls<number, number>(new VirtualTime(), (inputs) => {
    groups.push(inputs);
    return inputs.includes(1) ? Promise.reject("failed") : Promise.resolve(inputs.map((n) => -n));
  });
  const outputs = await Promise.all([1, 2, 3].map((n) => calls.call(n).catch(String)));
  assert.deepEqual(outputs, ["failed", -2, -3]);
  assert.deepEqual(groups, [[1], [2, 3]]);
});

Deno.test("a group starts beside a stuck one when it is full, or after a short time", async () => {
  const time = new VirtualTime();
  const groups: number[][] = [];
  const calls = new SharedCalls<number, never>(time, (inputs) => {
    groups.push(inputs);
    return new Promise(() => {});
  }, 2);
  for (const n of [1, 2, 3, 4]) void calls.call(n);
  assert.deepEqual(groups, [[1], [2, 3]]);
  await time.advance(50);
  assert.deepEqual(groups, [[1], [2, 3], [4]]);
});
