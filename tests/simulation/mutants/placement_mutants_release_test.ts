import assert from "node:assert/strict";
import { LOAD_LIMITS, PLACEMENT_LIMITS } from "../../../lib/base/mod.ts";
import { Arrivals } from "../../../lib/engine/balance/arrivals.ts";
import { LoadMemory } from "../../../lib/engine/balance/core/mod.ts";
import { Share } from "../../../lib/engine/balance/core/shares.ts";
import { Fitness } from "../../../lib/engine/balance/fitness.ts";
import { LoadMeter } from "../../../lib/engine/balance/load_meter.ts";
import { PipelineCore } from "../../../lib/engine/dispatch/core/mod.ts";
import { BALANCE_CHECKS } from "../balance/oracle.ts";
import { seedOf, type Story } from "../balance/placement.ts";
import { simulatePlacement } from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { patch, patchValue } from "./mutant.ts";

type Bug = {
  readonly name: string;
  readonly story: Story;
  readonly check: string;
  readonly apply: () => () => void;
};

const BUGS: readonly Bug[] = [{
  name: "nodes report no load",
  story: "load",
  check: BALANCE_CHECKS.load,
  apply: () => patch(LoadMeter.prototype, "sample", () => () => false),
}, {
  name: "counts undo a move for load between two bursts",
  story: "bursts",
  check: BALANCE_CHECKS.quiet,
  apply: () => patch(LoadMemory.prototype, "findLeft", () => () => undefined),
}, {
  name: "a partition follows each burst",
  story: "bursts",
  check: BALANCE_CHECKS.quiet,
  apply: () => patchValue(LOAD_LIMITS, "noReturnMs", 0),
}, {
  name: "a node takes a new partition without a check",
  story: "missing secret",
  check: BALANCE_CHECKS.barred,
  apply: () => patch(Fitness.prototype, "findRunnable", () => (ids) => Promise.resolve([...ids])),
}, {
  name: "a push claims its partition without a check",
  story: "missing secret",
  check: BALANCE_CHECKS.barred,
  apply: () => patch(Fitness.prototype, "needsCheck", () => () => false),
}, {
  name: "a partition that blocks after a takeover stays",
  story: "failover to an old secret",
  check: BALANCE_CHECKS.back,
  apply: () => patch(Arrivals.prototype, "expect", () => () => {}),
}, {
  name: "a partition that blocks after its move stays",
  story: "old secret",
  check: BALANCE_CHECKS.back,
  apply: () => patch(Arrivals.prototype, "expect", () => () => {}),
}, {
  name: "a node that has returned partitions gets new ones",
  story: "old secret",
  check: BALANCE_CHECKS.barred,
  apply: () => patchValue(Fitness.prototype, "standing", "ready"),
}, {
  name: "a partition goes back with records that a sink has",
  story: "two sinks",
  check: BALANCE_CHECKS.once,
  apply: () => patch(PipelineCore.prototype, "receiptsOf", () => () => []),
}, {
  name: "the wait after crashes does not grow",
  story: "crashes",
  check: BALANCE_CHECKS.barred,
  apply: () => patchValue(PLACEMENT_LIMITS, "longestWaitMs", PLACEMENT_LIMITS.firstWaitMs),
}, {
  name: "voters keep pipelines that a worker can run",
  story: "free voters",
  check: BALANCE_CHECKS.barred,
  apply: () => patch(Share.prototype, "isBestFor", () => () => true),
}];

for (const { name, story, check, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const found = await findSeed(name, 6, async (count) => {
      const undo = apply();
      const { violation } = await simulatePlacement(seedOf(story, count)).finally(undo);
      return violation?.invariant === check;
    });
    assert.ok(found !== undefined, "not found with the seeds that pass without it");
  });
}
