// Ten seeds of the control plane. They have their own file, so that they run beside those of the records.

import assert from "node:assert/strict";
import { explain, simulateFormation, sweep } from "./mod.ts";

const SEEDS = { from: 1, to: 10 };

Deno.test("ten simulated clusters violate no invariant", async () => {
  const { failures } = await sweep(SEEDS, 15_000);
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
});

Deno.test("ten simulated starts form at most one cluster each", async () => {
  for (let seed = SEEDS.from; seed <= SEEDS.to; seed++) {
    const result = await simulateFormation(seed);
    assert.equal(result.violation, undefined, explain(result));
  }
});
