// `deno task sim --records --orderly --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, sweepOrderly } from "../mod.ts";

for (
  const [simulator, to] of [
    ["records", 80],
    ["edits", 40],
    ["exactly-once", 20],
    ["sources", 150],
  ] as const
) {
  Deno.test(`without a crash, no sink gets a confirmed record again: ${simulator}`, async () => {
    const { failures, missing } = await sweepOrderly(simulator, { from: 1, to });
    assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
    assert.deepEqual(missing, []);
  });
}
