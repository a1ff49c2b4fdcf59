// `deno task sim --records --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { drawScenario, explain, sweepRecords } from "../mod.ts";

Deno.test("no seed of a sweep disagrees with the oracle, and all events are covered", async () => {
  // Few of the first seeds have bad disks.
  const includes = (seed: number) => seed <= 80 || drawScenario(seed).features.has("bad disks");
  const { failures, missing } = await sweepRecords({ from: 4, to: 260, includes });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
