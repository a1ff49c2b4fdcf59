import assert from "node:assert/strict";
import { freshSeed } from "../../support/fresh_seeds.ts";
import { assertLogsPass } from "./sweep.ts";

const REQUIRED = [
  "stop",
  "crash",
  "pause",
  "late lines",
  "lost lines",
  "lines joined over a rotation",
  "joined lines",
  "traces joined over a rotation",
  "split traces",
  "runs without a notice",
];

Deno.test("400 new seeds of rotated logs pass", async () => {
  const from = freshSeed();
  const counts = await assertLogsPass(from, from + 399, "memory");
  assert.deepEqual(REQUIRED.filter((name) => !counts.has(name)), []);
  assert.ok((counts.get("losses that nothing shows") ?? 0) < counts.get("lines")! / 100);
});

Deno.test("50 new seeds of rotated logs pass on a real folder", async () => {
  const from = freshSeed();
  await assertLogsPass(from, from + 49, "disk");
});
