import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { averageLoad, hasLoadChanged, LoadMemory, NO_LOAD, type NodeLoad } from "./mod.ts";

function loadOf(
  elapsedMs: number,
  cpuMs: number,
  costs: Record<string, number>,
  waitMs = 0,
): NodeLoad {
  return averageLoad([{ elapsedMs, cpuMs, waitMs, costsMs: new Map(Object.entries(costs)) }]);
}

Deno.test("busy time is divided by cost, and a trickle is not blamed for a busy node", () => {
  assert.deepEqual(loadOf(20_000, 16_000, { a: 3_000, b: 1_000 }).partitions, { a: 0.6, b: 0.2 });
  assert.deepEqual(loadOf(20_000, 20_000, { a: 10 }), { total: 1, partitions: { a: 0.01 } });
  assert.deepEqual(loadOf(20_000, 0, {}), NO_LOAD);
});

Deno.test("a busy start is no high load, and noise is not reported", () => {
  assert.equal(loadOf(4_000, 4_000, {}).total, 0.2);
  assert.equal(hasLoadChanged(NO_LOAD, loadOf(20_000, 400, { a: 10 })), false);
});

Deno.test("a partition keeps its load until its next owner has measured it", () => {
  const memory = new LoadMemory();
  const areMeasured = (now: number) => [1, 2, 3].map((id) => memory.isMeasured(now, nodeId(id)));
  memory.observe(0, "a", nodeId(1), 0.5);
  assert.equal(memory.observe(1_000, "a", nodeId(2), 0), 0.5);
  assert.deepEqual(areMeasured(24_999), [false, false, true]);
  assert.equal(memory.observe(25_000, "a", nodeId(2), 0.2), 0.2);
  assert.deepEqual(areMeasured(25_000), [true, true, true]);
});

Deno.test("waits for a core count only if the thread is saturated", () => {
  assert.deepEqual(loadOf(20_000, 4_000, { a: 400 }, 12_000), {
    total: 0.8,
    partitions: { a: 0.8 },
  });
  assert.equal(loadOf(20_000, 4_000, { a: 400 }, 11_999).total, 0.2);
});
