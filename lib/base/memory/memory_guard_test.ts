import assert from "node:assert/strict";
import { MemoryGuard } from "./memory_guard.ts";
import { memoryUse } from "./process_memory.ts";

function setup(threshold: number) {
  const use = { resident: 0, limit: 1_000, heap: 0, heapLimit: 500 };
  const clock = { now: 0, monotonic: () => clock.now += 1_000 };
  return { use, clock, guard: new MemoryGuard(threshold, clock, () => ({ ...use })) };
}

Deno.test("the node is overloaded when resident memory or heap reaches the threshold", () => {
  const { use, guard } = setup(0.8);
  use.resident = 799;
  assert.equal(guard.overloadReason(), undefined);
  use.resident = 800;
  assert.match(guard.overloadReason() ?? "", /uses 80 % of its memory limit/);
  use.resident = 0;
  assert.equal(guard.overloadReason(), undefined);
  use.heap = 450;
  assert.match(guard.overloadReason() ?? "", /uses 90 %/);
});

Deno.test("overload ends below the threshold, to avoid flapping", () => {
  const { use, guard } = setup(0.8);
  use.resident = 810;
  assert.ok(guard.overloadReason());
  use.resident = 770;
  assert.ok(guard.overloadReason());
  use.resident = 759;
  assert.equal(guard.overloadReason(), undefined);
  use.resident = 770;
  assert.equal(guard.overloadReason(), undefined);
});

Deno.test("memory use is read at most every 250 ms", () => {
  let now = 0;
  let readings = 0;
  const read = () => {
    readings++;
    return { resident: 1, limit: 10, heap: 1, heapLimit: 10 };
  };
  const guard = new MemoryGuard(0.5, { monotonic: () => now }, read);
  for (now = 0; now < 250; now += 10) guard.overloadReason();
  assert.equal(readings, 1);
  guard.overloadReason();
  assert.equal(readings, 2);
});

Deno.test("memory use of the process is below its limits", () => {
  const { resident, limit, heap, heapLimit } = memoryUse();
  assert.ok(resident > 0 && resident < limit);
  assert.ok(heap > 0 && heap < heapLimit);
});

Deno.test("a request is admitted only if all of it fits beside the others", () => {
  const { use, guard } = setup(0.8);
  use.resident = 500;
  guard.reserve(100, 150);
  assert.throws(() => guard.reserve(10, 200), /uses 50 % .* would need/);
  guard.reserve(150);
  assert.equal(guard.overloadReason(), undefined);
  guard.release(250);
  guard.reserve(10, 200);
});

Deno.test("garbage is collected before a refusal, and rarely if that does not help", () => {
  const use = { resident: 900, limit: 1_000, heap: 0, heapLimit: 1 };
  let now = 0;
  let liveBytes = 300;
  let collectedMs = 0;
  const guard = new MemoryGuard(0.8, { monotonic: () => now }, () => ({ ...use }), (effort) => {
    if (effort !== "all") return;
    now += 100;
    collectedMs += 100;
    use.resident = liveBytes;
  });
  assert.equal(guard.overloadReason(), undefined);
  use.resident = liveBytes = 900;
  for (now += 250; now < 60_000; now += 10) assert.throws(() => guard.reserve(1));
  assert.ok(collectedMs < 3_000, `${collectedMs} ms`);
  liveBytes = 300;
  now += 3_000;
  guard.reserve(400);
});

Deno.test("the capacity for one request is that of the idle node", () => {
  const { use, guard } = setup(0.8);
  const capacities = [900, 300, 700].map((resident) => {
    use.resident = resident;
    guard.overloadReason();
    return guard.capacityBytes();
  });
  assert.deepEqual(capacities, [Infinity, 500, 500]);
});

Deno.test("the heap is not compacted if one major collection frees enough", () => {
  const use = { resident: 900, limit: 1_000, heap: 0, heapLimit: 1_000 };
  const efforts: string[] = [];
  const guard = new MemoryGuard(0.8, { monotonic: () => 0 }, () => ({ ...use }), (effort) => {
    efforts.push(effort);
    if (effort === "old") use.resident = 600;
  });
  assert.equal(guard.overloadReason(), undefined);
  assert.deepEqual(efforts, ["young", "old"]);
});
