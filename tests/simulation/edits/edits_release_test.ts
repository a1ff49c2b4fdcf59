// `deno task sim --edits --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepEdits } from "../mod.ts";

Deno.test("edits of a manifest agree with the oracle", async () => {
  const { failures, missing } = await sweepEdits(freshSeeds(20));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
