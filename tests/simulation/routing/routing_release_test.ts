// `deno task sim --routing --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepRouting } from "../mod.ts";

Deno.test("records are routed by the latest changes, and only to their service", async () => {
  const { failures, missing } = await sweepRouting(freshSeeds(20));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
