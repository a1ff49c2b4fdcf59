// `deno task sim --sources --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepSources } from "../mod.ts";

Deno.test("no accepted record of a changing input is lost, and all events are covered", async () => {
  const { failures, missing } = await sweepSources(freshSeeds(40));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
