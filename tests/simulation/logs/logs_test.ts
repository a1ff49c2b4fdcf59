import assert from "node:assert/strict";
import { simulateLogs } from "./run.ts";
import { drawLogScenario } from "./scenario.ts";
import { assertLogsPass } from "./sweep.ts";

Deno.test("rotated logs arrive whole and once, or with a notice", async () => {
  await assertLogsPass(1, 45, "memory");
});

Deno.test("rotated logs arrive also from a real folder", async () => {
  await assertLogsPass(1, 9, "disk");
});

Deno.test("a file of the same length is not taken for the copy of a log that has just grown", async () => {
  await assertLogsPass(1_152, 1_152, "memory");
});

Deno.test("a seed of the simulator of logs repeats its run", async () => {
  const { trace } = await simulateLogs(drawLogScenario(4));
  assert.deepEqual((await simulateLogs(drawLogScenario(4))).trace, trace);
});

Deno.test("a late line does not hide the next rotated file on a disk without times of creation", async () => {
  await assertLogsPass(366252372, 366252372, "memory");
});
