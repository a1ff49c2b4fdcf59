import assert from "node:assert/strict";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { filterInSlices } from "./filter_in_slices.ts";

const { sliceFilterChecks } = GRPC_LIMITS;
const NUMBERS = Array.from({ length: 3 * sliceFilterChecks + 1 }, (_, i) => i);

Deno.test("a long list is filtered in slices and keeps its order", async () => {
  const time = new VirtualTime();
  const checksPerTurn: number[] = [];
  let checks = 0;
  const isMatch = (number: number) => ++checks > 0 && number % 1_000 === 0;
  const found = filterInSlices(NUMBERS, isMatch, time, { hasEnded: false });
  await settled();
  do {
    checksPerTurn.push(checks);
    checks = 0;
    time.runNext();
    await settled();
  } while (checks > 0);
  assert.deepEqual(await found, NUMBERS.filter((number) => number % 1_000 === 0));
  assert.deepEqual(checksPerTurn, [sliceFilterChecks, sliceFilterChecks, sliceFilterChecks, 1]);
});

Deno.test("filtering stops once the call has ended", async () => {
  const time = new VirtualTime();
  const call = { hasEnded: false };
  let checks = 0;
  const found = filterInSlices(NUMBERS, () => ++checks > 0, time, call);
  await settled();
  call.hasEnded = true;
  await time.advance(0);
  await found;
  assert.equal(checks, sliceFilterChecks);
});

Deno.test("a short list is filtered without yielding", async () => {
  const time = new VirtualTime();
  assert.deepEqual(await filterInSlices([1, 2], (n) => n > 1, time, { hasEnded: false }), [2]);
  assert.deepEqual(await filterInSlices([], () => true, time, { hasEnded: false }), []);
  assert.equal(time.next, undefined);
});
