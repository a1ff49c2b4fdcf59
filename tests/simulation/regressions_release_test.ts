// Bugs that the simulator found in the past. Seeds give other runs whenever the simulator changes, so
// each test has settings under which its bug occurs often.

import assert from "node:assert/strict";
import { NODE_LIMITS } from "../../lib/base/mod.ts";
import { drawSettings, explain, type Overrides, simulate } from "./mod.ts";

type Regression = {
  readonly name: string;
  readonly seeds: readonly number[];
  readonly settings: Overrides;
};

const REGRESSIONS: readonly Regression[] = [
  {
    name: "a lease does not expire early if its renewal is rejected because of a full queue",
    seeds: [1, 2, 3, 4, 5, 6, 7, 8],
    settings: {
      nodes: 3,
      isRestored: false,
      limits: { ...NODE_LIMITS, pendingProposals: 2 },
      faults: new Set(["slow_disk"]),
      disk: { delay: 60, failure: 0 },
      faultInterval: 300,
      clients: 7,
      thinkTime: 5,
    },
  },
];

for (const { name, seeds, settings } of REGRESSIONS) {
  Deno.test(`regression: ${name}`, async () => {
    for (const seed of seeds) {
      const result = await simulate(drawSettings(seed, 15_000, settings));
      assert.equal(result.violation, undefined, explain(result));
    }
  });
}
