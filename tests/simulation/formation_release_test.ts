import assert from "node:assert/strict";
import { explain, simulateFormation } from "./mod.ts";
import { freshSeeds, sweepSeeds } from "./seeds.ts";

Deno.test("at most one cluster is formed despite crashes and lost disks", async () => {
  const required = ["formed after a lost disk", "refused after a lost disk"];
  const simulator = { simulate: simulateFormation, required };
  const { failures, missing } = await sweepSeeds(simulator, freshSeeds(30));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
