// `deno task sim --exactly-once --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { PipelineRoutes } from "../../../lib/engine/routing/pipeline_routes.ts";
import { WrittenIds } from "../../../lib/steps/database/sql/exactly_once/id_list.ts";
import { explain, simulateExactlyOnce, sweepExactlyOnce } from "../mod.ts";
import { findSeed } from "../mutants/find_seed.ts";
import { patch } from "../mutants/mutant.ts";
import { TABLE_CHECKS } from "./table_check.ts";

Deno.test("a sink with exactlyOnce has each row once", async () => {
  const { failures, missing } = await sweepExactlyOnce({ from: 1, to: 20 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});

const BUGS = [{
  name: "written ids are not looked up",
  foundBy: TABLE_CHECKS.once,
  apply: () => patch(WrittenIds.prototype, "has", () => () => false),
}, {
  name: "two branches give a record the same id",
  foundBy: TABLE_CHECKS.all,
  apply: () => patch(PipelineRoutes.prototype, "branch", () => (records) => records),
}];

for (const { name, foundBy, apply } of BUGS) {
  Deno.test(`the simulator finds the bug: ${name}`, async () => {
    const seed = await findSeed(name, 20, async (seed) => {
      const undo = apply();
      const { violation } = await simulateExactlyOnce(seed).finally(undo);
      return violation?.invariant === foundBy;
    });
    assert.ok(seed !== undefined, "not found with the seeds that pass without it");
  });
}
