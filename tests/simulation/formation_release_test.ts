import assert from "node:assert/strict";
import { Coverage, explain, simulateFormation } from "./mod.ts";

Deno.test("at most one cluster is formed despite crashes and lost disks", async () => {
  const coverage = new Coverage();
  for (let seed = 1; seed <= 60; seed++) {
    const result = await simulateFormation(seed);
    assert.equal(result.violation, undefined, explain(result));
    coverage.add(result.coverage);
  }
  assert.ok(coverage.of("formed after a lost disk") > 0, "no cluster was formed after a lost disk");
  assert.ok(coverage.of("refused after a lost disk") > 0, "no node refused after a lost disk");
});
