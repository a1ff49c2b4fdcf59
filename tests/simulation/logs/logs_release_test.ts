import assert from "node:assert/strict";
import { assertLogsPass } from "./sweep.ts";

const REQUIRED = [
  "stop",
  "crash",
  "pause",
  "late lines",
  "lost lines",
  "lines joined over a rotation",
  "runs without a notice",
];

for (let from = 1; from <= 2_000; from += 250) {
  Deno.test(`250 seeds of rotated logs from ${from} on pass`, async () => {
    const counts = await assertLogsPass(from, from + 249, "memory");
    assert.deepEqual(REQUIRED.filter((name) => !counts.has(name)), []);
    assert.ok((counts.get("losses that nothing shows") ?? 0) < counts.get("lines")! / 100);
  });
}

Deno.test("200 seeds of rotated logs pass on a real folder", async () => {
  await assertLogsPass(1, 200, "disk");
});
