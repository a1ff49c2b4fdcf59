import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { HangDetector } from "./hang_detector.ts";

Deno.test("slow operations with pauses in between do not add up to a hang", async () => {
  const time = new VirtualTime();
  let isHung = false;
  const detector = new HangDetector(time, 3_000, () => isHung = true);
  for (let i = 0; i < 3; i++) {
    detector.begin();
    await time.advance(2_500);
    detector.end();
    await time.advance(1_000);
  }
  assert.equal(isHung, false);
  detector.begin();
  await time.advance(3_000);
  assert.equal(isHung, true);
});
