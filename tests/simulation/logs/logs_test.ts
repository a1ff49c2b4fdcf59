import assert from "node:assert/strict";
import { simulateLogs } from "./run.ts";
import { drawLogScenario } from "./scenario.ts";
import { assertLogsPass } from "./sweep.ts";

async function assertSingleLinesPass(seed: number) {
  const { violation } = await simulateLogs({ ...drawLogScenario(seed), multiline: undefined });
  assert.equal(violation, undefined);
}

Deno.test("rotated logs arrive whole and once, or with a notice", async () => {
  const counts = await assertLogsPass(1, 45, "memory");
  assert.ok(counts.has("joined lines") && counts.has("traces joined over a rotation"));
});

Deno.test("rotated logs arrive also from a real folder", async () => {
  await assertLogsPass(1, 9, "disk");
});

Deno.test("a file of the same length is not taken for the copy of a log that has just grown", async () => {
  await assertSingleLinesPass(1_152);
});

Deno.test("the last record of a quiet log arrives after the timeout of multiline", async () => {
  await assertLogsPass(101, 101, "memory");
});

Deno.test("a seed of the simulator of logs repeats its run", async () => {
  const { trace } = await simulateLogs(drawLogScenario(4));
  assert.deepEqual((await simulateLogs(drawLogScenario(4))).trace, trace);
});

Deno.test("a late line does not hide the next rotated file on a disk without times of creation", async () => {
  await assertSingleLinesPass(366252372);
});

Deno.test("a rotated file that a pattern has matched raises no notice for later ones", async () => {
  await assertLogsPass(732399845, 732399845, "memory");
});

Deno.test("a restart right after a container's record has ended does not skip to the newest file", async () => {
  for (const seed of [579401185, 61365892]) await assertLogsPass(seed, seed, "memory");
});

Deno.test("a late line does not reverse two rotated files on a disk without times of creation", async () => {
  await assertLogsPass(579401154, 579401154, "memory");
});

Deno.test("the last record of a container times out after a restart beside finished files", async () => {
  for (const seed of [7010986, 7037491]) await assertLogsPass(seed, seed, "memory");
});

Deno.test("a container's rotated file that is read by itself gets a warning of split lines", async () => {
  await assertLogsPass(7006413, 7006413, "memory");
  const counts = await assertLogsPass(7013056, 7013056, "memory");
  assert.ok(counts.has("lines in parts, with a warning"));
});
