import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { MeasuredConfirmation } from "./owner_confirmation.ts";

Deno.test("a confirmation is valid for half of the timeout", () => {
  const time = new VirtualTime();
  const confirmation = new MeasuredConfirmation(time, 10_000);
  assert.equal(confirmation.remainingMs(), 5_000);
  time.stall(4_999);
  assert.equal(confirmation.remainingMs(), 1);
  time.stall(2);
  assert.equal(confirmation.remainingMs(), 0);
});

Deno.test("the clock that advances more ends a confirmation", () => {
  const time = new VirtualTime();
  const confirmation = new MeasuredConfirmation(time, 10_000);
  // The machine was suspended.
  time.wallOffset += 3_000;
  time.stall(500);
  assert.equal(confirmation.remainingMs(), 1_500);
  // The wall clock was set back.
  time.wallOffset -= 3_600_000;
  assert.equal(confirmation.remainingMs(), 4_500);
  time.wallOffset += 7_200_000;
  assert.equal(confirmation.remainingMs(), 0);
});
