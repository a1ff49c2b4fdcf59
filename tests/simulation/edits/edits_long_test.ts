// `deno task sim --edits --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { BatchRouter } from "../../../lib/engine/routing/batch_router.ts";
import { Lane } from "../../../lib/engine/dispatch/core/lane.ts";
import { Written } from "../../../lib/engine/dispatch/core/written.ts";
import { explain, simulateEdits, sweepEdits } from "../mod.ts";
import { findSeed } from "../mutants/find_seed.ts";
import { patch } from "../mutants/mutant.ts";
import { EDIT_CHECKS } from "./oracle.ts";

Deno.test("edits of a manifest agree with the oracle", async () => {
  const { failures, missing } = await sweepEdits({ from: 1, to: 40 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});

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
