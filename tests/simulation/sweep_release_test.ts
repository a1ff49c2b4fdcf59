// `deno task sim --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweep } from "./mod.ts";

const STEPS = 15_000;

Deno.test("clusters of one, three and five nodes violate no invariant", async () => {
  const { from, to } = freshSeeds(4);
  for (const nodes of [1, 3, 5]) {
    const { failures } = await sweep({ from, to }, 6_000, { nodes });
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  }
});

Deno.test("no seed of a sweep violates an invariant, and all events are covered", async () => {
  const { failures, missing, coverage } = await sweep(freshSeeds(16), STEPS);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
  const unchecked = coverage.of("keys too complex to check");
  const checked = coverage.of("keys checked");
  assert.ok(unchecked * 50 < checked, `${unchecked} keys were too complex to check`);
});
