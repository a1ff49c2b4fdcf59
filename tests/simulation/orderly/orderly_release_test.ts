// `deno task sim --records --orderly --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepOrderly } from "../mod.ts";

for (
  const [simulator, count] of [
    ["records", 30],
    ["edits", 20],
    ["exactly-once", 10],
    ["sources", 40],
  ] as const
) {
  Deno.test(`without a crash, no sink gets a confirmed record again: ${simulator}`, async () => {
    const { failures, missing } = await sweepOrderly(simulator, freshSeeds(count));
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
    assert.deepEqual(missing, []);
  });
}
