import assert from "node:assert/strict";
import { explain, sweepJobs } from "../mod.ts";

Deno.test("scheduled jobs agree with the oracle under faults", async () => {
  const { failures, missing } = await sweepJobs({ from: 1, to: 4, maxRuns: 12 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
