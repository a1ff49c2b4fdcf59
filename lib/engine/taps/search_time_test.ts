import assert from "node:assert/strict";
import { TAP_LIMITS } from "../../base/mod.ts";
import { SearchTime } from "./search_time.ts";

Deno.test("expressions of taps get only their share of the time", () => {
  let now = 0;
  const time = new SearchTime({ monotonic: () => now, wall: () => now });
  const items = Array.from({ length: 1_000 }, (_, i) => i);
  const search = () => items.length - time.filter(items, () => ++now > 0)[1];
  assert.equal(search(), TAP_LIMITS.searchBurstMs);
  let searched = 0;
  while (now < 10_000) {
    now += 100;
    searched += search();
  }
  assert.ok(Math.abs(searched - now * TAP_LIMITS.searchShare) < 20, `${searched} in ${now} ms`);
});
