// `deno task sim --balance --seeds=FROM..TO` runs other seeds, and so do `--stops` and `--placement`.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepBalance, sweepPlacement, sweepStops } from "../mod.ts";
import { simulateScale } from "./scale.ts";

Deno.test("the work evens out after each change, without a repeat or a refused push", async () => {
  const { failures, missing } = await sweepBalance(freshSeeds(10));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});

Deno.test("a stop of a webhook's owner repeats no post", async () => {
  const { failures, missing } = await sweepStops(freshSeeds(40));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});

Deno.test("work goes to idle nodes, and away from those that cannot run it", async () => {
  const { failures, missing } = await sweepPlacement(freshSeeds(16));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});

Deno.test("partitions that wait cost the leader no message", async () => {
  const few = await simulateScale(7, 20);
  const many = await simulateScale(7, 1_000);
  assert.equal(many.moveCount, 700);
  // The renewals of leases fall into the measured time unevenly.
  assert.ok(many.idle.requests <= 1.5 * few.idle.requests, JSON.stringify({ few, many }));
});
