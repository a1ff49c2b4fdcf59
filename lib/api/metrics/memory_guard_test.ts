import assert from "node:assert/strict";
import { MemoryGuard, memoryUse } from "./memory_guard.ts";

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
  let [now, readings] = [0, 0];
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
