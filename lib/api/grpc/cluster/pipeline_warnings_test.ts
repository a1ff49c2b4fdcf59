import assert from "node:assert/strict";
import { limitWarnings, type Warning } from "./pipeline_warnings.ts";

const AT_RISK: Warning = { text: "on one disk", isHalt: false };

function halts(count: number): Warning[] {
  return Array.from({ length: count }, (_, i) => ({ text: `blocked ${i}`, isHalt: true }));
}

Deno.test("ten warnings are all shown, in their order", () => {
  const warnings = [...halts(9), AT_RISK];
  assert.deepEqual(limitWarnings(warnings), warnings.map(({ text }) => text));
});

Deno.test("blocked pipelines do not hide records that are at risk", () => {
  assert.deepEqual(limitWarnings([...halts(12), AT_RISK]).slice(8), [
    "blocked 8",
    "on one disk",
    '3 more; see "get pipelines"',
  ]);
});
