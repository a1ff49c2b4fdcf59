// `deno task sim --records --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepRecords } from "../mod.ts";

Deno.test("no seed of a sweep disagrees with the oracle, and all events are covered", async () => {
  const { failures, missing } = await sweepRecords(freshSeeds(30));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
