import assert from "node:assert/strict";
import { BatchRouter } from "../../../lib/engine/routing/batch_router.ts";
import { Lane } from "../../../lib/engine/dispatch/core/lane.ts";
import { Written } from "../../../lib/engine/dispatch/core/written.ts";
import { simulateEdits } from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { patch } from "./mutant.ts";
import { EDIT_CHECKS } from "../edits/oracle.ts";

const BUGS = [{
  name: "batches keep their old edges while no stage is removed",
  foundBy: [EDIT_CHECKS.oneVersion, EDIT_CHECKS.newVersion, EDIT_CHECKS.everySink],
  apply: () =>
    patch(Lane.prototype, "goBack", (original) =>
      function () {
        const isStuck = this.batches.some(({ visits }) =>
          visits.values().some(({ stage, plan }) => stage.plan === plan)
        );
        if (isStuck) original.call(this);
      }),
}, {
  name: "a batch that starts again is repeated at every sink",
  foundBy: [EDIT_CHECKS.once],
  apply: () => patch(Written.prototype, "add", () => () => {}),
}, {
  name: "a dead letter is replayed by the id of its stage alone",
  foundBy: [EDIT_CHECKS.oneVersion, EDIT_CHECKS.everySink],
  apply: () => patch(BatchRouter.prototype, "placeOf", () => () => undefined),
}];

for (const { name, foundBy, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 40, async (seed) => {
      const undo = apply();
      const { violation } = await simulateEdits(seed).finally(undo);
      return foundBy.some((check) => check === violation?.invariant);
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
