import assert from "node:assert/strict";
import { explain, sweepJobs } from "../mod.ts";
import { freshSeeds } from "../seeds.ts";

Deno.test("scheduled jobs agree with the oracle for new seeds", async () => {
  const { failures, missing } = await sweepJobs(freshSeeds(60));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
