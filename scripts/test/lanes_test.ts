import assert from "node:assert/strict";
import { sleep } from "../../lib/base/wait.ts";
import { VirtualTime } from "../../tests/support/virtual_time.ts";
import { runInLanes } from "./lanes.ts";

/** Returns the start times of six jobs of 100 ms in two lanes. */
async function listStarts(idleCoresAt: (nowMs: number) => number): Promise<number[]> {
  const time = new VirtualTime();
  const starts: number[] = [];
  const measureIdleCores = () => sleep(time, 30).then(() => idleCoresAt(time.monotonic()));
  const ended = runInLanes([0, 1, 2, 3, 4, 5], { count: 2, measureIdleCores }, async () => {
    starts.push(time.monotonic());
    await sleep(time, 100);
  }).then(() => time.monotonic());
  await time.advance(1_000);
  assert.equal(await ended, starts.at(-1)! + 100);
  return starts;
}

Deno.test("busy cores get no further job", async () => {
  assert.deepEqual(await listStarts(() => 0.4), [0, 0, 100, 100, 200, 200]);
});

Deno.test("idle cores get one further job, until the next job ends", async () => {
  assert.deepEqual(await listStarts(() => 2), [0, 0, 30, 100, 120, 150]);
  assert.deepEqual(await listStarts((nowMs) => nowMs < 100 ? 2 : 0), [0, 0, 30, 100, 130, 200]);
});

Deno.test("a job that throws ends the run", async () => {
  const lanes = { count: 1, measureIdleCores: () => new Promise<number>(() => {}) };
  await assert.rejects(runInLanes([0, 1], lanes, () => Promise.reject(new Error("no"))), /no/);
});
