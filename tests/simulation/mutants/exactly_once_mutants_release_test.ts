import assert from "node:assert/strict";
import { PipelineRoutes } from "../../../lib/engine/routing/pipeline_routes.ts";
import { WrittenIds } from "../../../lib/databases/sql/exactly_once/id_list.ts";
import { simulateExactlyOnce } from "../mod.ts";
import { findSeed } from "./find_seed.ts";
import { patch } from "./mutant.ts";
import { TABLE_CHECKS } from "../exactly_once/table_check.ts";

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
