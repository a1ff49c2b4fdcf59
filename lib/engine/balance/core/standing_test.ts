import assert from "node:assert/strict";
import { afterCrashes, afterReturn, findStanding, NO_FAILURES } from "./mod.ts";

const MINUTE = 60_000;

Deno.test("the wait doubles from the second crash on, up to an hour", () => {
  const waits = [0, 1, 2, 3, 4, 8, 5_000].map((count) =>
    afterCrashes(count, 0).waitsUntil / MINUTE
  );
  assert.deepEqual(waits, [0, 0, 1, 2, 4, 60, 60]);
});

Deno.test("returns within one wait count once, and are forgotten after an hour", () => {
  const returns = [0, 1_000, MINUTE].reduce(afterReturn, NO_FAILURES);
  const standings = [2.9, 3, 62.9, 63].map((at) => findStanding(NO_FAILURES, returns, at * MINUTE));
  assert.deepEqual(standings, ["waiting", "doubted", "doubted", "ready"]);
  assert.equal(afterReturn(returns, 63 * MINUTE).count, 1);
});
