import assert from "node:assert/strict";
import { BALANCE_LIMITS } from "../../../lib/base/mod.ts";
import { Departures } from "../../../lib/engine/ownership/departures.ts";
import { SourceManager } from "../../../lib/engine/mod.ts";
import { BALANCE_CHECKS } from "../balance/oracle.ts";
import { simulateBalance, simulateStops } from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { patch, patchValue } from "./mutant.ts";

const BUGS = [{
  name: "partitions never move for balance",
  checks: [BALANCE_CHECKS.even],
  apply: () => patchValue(BALANCE_LIMITS, "concurrentMoves", 0),
}, {
  name: "partitions that have ended count as load",
  checks: [BALANCE_CHECKS.even, BALANCE_CHECKS.quiet],
  apply: () => patch(SourceManager.prototype, "findEnded", () => () => []),
}, {
  name: "a partition moves before it is at rest",
  checks: [BALANCE_CHECKS.once],
  apply: () => patch(Departures.prototype, "run", () => (it) => it.leave(it.partitions, false)),
}, {
  name: "a stop keeps its idempotency keys",
  checks: [BALANCE_CHECKS.once],
  simulate: simulateStops,
  apply: () =>
    patch(
      Departures.prototype,
      "run",
      (original) =>
        function (this: Departures, { heirsOf: _, ...request }) {
          return original.call(this, request);
        },
    ),
}];

for (const { name, checks, apply, simulate = simulateBalance } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 40, async (seed) => {
      const undo = apply();
      const { violation } = await simulate(seed).finally(undo);
      return checks.some((check) => check === violation?.invariant);
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
