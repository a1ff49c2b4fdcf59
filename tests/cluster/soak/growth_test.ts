import assert from "node:assert/strict";
import { findTrends, type Gauge, type Sample } from "./growth.ts";

const MIB = 2 ** 20;

const FLAT = {
  heapBytes: 40 * MIB,
  descriptors: 50,
  files: 12,
  fileBytes: 20 * MIB,
  series: 700,
  objects: 30,
  stateBytes: 50_000,
  nativeBytes: 100 * MIB,
  residentBytes: 150 * MIB,
};

/** Noise from -1 to 1 that depends only on its arguments. */
function noise(seed: number, index: number): number {
  return (Math.sin(seed * 78.233 + index * 12.9898) * 43_758.5453) % 1;
}

/** The verdicts other than `steady` for 60 minutes in which `extra` is added to one gauge. */
function judge(
  gauge: Gauge,
  extra: (minute: number, index: number) => number,
  sampledMinutes = 60,
): string[] {
  const samples = Array.from({ length: sampledMinutes * 6 }, (_, index): Sample => ({
    nodeId: 1,
    atMs: index * 10_000,
    values: { ...FLAT, [gauge]: FLAT[gauge] + extra(index / 6, index) },
  }));
  return findTrends(samples, [1], 3_600_000)
    .filter(({ verdict }) => verdict !== "steady")
    .map((trend) => `${trend.gauge} ${trend.verdict}`);
}

Deno.test("half a MiB a minute is found under noise of 2 MiB", () => {
  for (let seed = 1; seed <= 50; seed++) {
    const found = judge("heapBytes", (minute, i) => (minute / 2 + 2 * noise(seed, i)) * MIB);
    assert.deepEqual(found, ["heapBytes grows"], `seed ${seed}`);
  }
});

Deno.test("noise of 2 MiB is no leak", () => {
  for (let seed = 1; seed <= 50; seed++) {
    assert.deepEqual(judge("heapBytes", (_, i) => 2 * noise(seed, i) * MIB), [], `seed ${seed}`);
  }
});

Deno.test("a tenth of a MiB a minute is found on a quiet heap", () => {
  assert.deepEqual(judge("heapBytes", (minute) => minute / 10 * MIB), ["heapBytes grows"]);
});

Deno.test("a leak is found that grows in steps, or under a sawtooth", () => {
  const steps = (minute: number) => Math.floor(minute / 4) * 2 * MIB;
  const sawtooth = (minute: number) => (minute / 2 + (minute % 1.5) * 3) * MIB;
  assert.deepEqual(judge("heapBytes", steps), ["heapBytes grows"]);
  assert.deepEqual(judge("heapBytes", sawtooth), ["heapBytes grows"]);
});

Deno.test("a cache that reaches its bound is no leak, also within the last third", () => {
  for (const fullAt of [10, 40, 50]) {
    assert.deepEqual(judge("heapBytes", (minute) => Math.min(minute, fullAt) * MIB), []);
  }
});

Deno.test("a sawtooth, spikes and a single step are no leak", () => {
  assert.deepEqual(judge("heapBytes", (minute) => (minute % 1.5) * 3 * MIB), []);
  assert.deepEqual(judge("heapBytes", (minute) => minute > 58 ? 50 * MIB : 0), []);
  for (let stepAt = 40; stepAt < 60; stepAt++) {
    assert.deepEqual(judge("series", (minute) => minute > stepAt ? 100 : 0), [], `at ${stepAt}`);
  }
});

Deno.test("descriptors, files, their size, series and objects are judged too", () => {
  const perMinute = { descriptors: 1, files: 1, fileBytes: MIB / 2, series: 6, objects: 6 };
  for (const [gauge, rate] of Object.entries(perMinute)) {
    assert.deepEqual(judge(gauge as Gauge, (minute) => minute * rate), [`${gauge} grows`]);
  }
});

Deno.test("resident memory is judged too", () => {
  for (const gauge of ["nativeBytes", "residentBytes"] as const) {
    assert.deepEqual(judge(gauge, (minute) => minute * 0.1 * MIB), []);
    assert.deepEqual(judge(gauge, (minute) => minute * 0.2 * MIB), [`${gauge} grows`]);
  }
});

Deno.test("a node without samples at the end does not pass", () => {
  assert.ok(judge("heapBytes", () => 0, 50).includes("heapBytes too_few_samples"));
});
