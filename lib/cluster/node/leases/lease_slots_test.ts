import assert from "node:assert/strict";
import { LeaseSlots } from "./lease_slots.ts";

function put(slots: LeaseSlots, slot: number, id: string): void {
  slots.put(
    slot,
    { serviceId: id, registrationId: `reg-${id}`, ttl: 3_000, isExpired: false },
    3_000,
  );
}

Deno.test("a released slot keeps no strings and is reused before a new one", () => {
  const slots = new LeaseSlots();
  const allocated = Array.from({ length: 100 }, () => slots.allocate());
  assert.equal(new Set(allocated).size, 100);
  for (const slot of allocated) put(slots, slot, `s${slot}`);
  for (const slot of [7, 63, 64, 99]) slots.release(slot);
  assert.deepEqual([slots.serviceIds[7], slots.registrationIds[7]], ["", ""]);
  assert.deepEqual([slots.serviceIds[8], slots.registrationIds[8]], ["s8", "reg-s8"]);
  assert.deepEqual(Array.from({ length: 4 }, () => slots.allocate()).sort(), [63, 64, 7, 99]);
  assert.equal(slots.allocate(), 100);
});

Deno.test("a reused slot has no data of its previous lease", () => {
  const slots = new LeaseSlots();
  const slot = slots.allocate();
  put(slots, slot, "a");
  slots.lastHeartbeats[slot] = 1;
  slots.expired[slot] = 1;
  slots.pendingActions[slot] = 2;
  slots.release(slot);
  put(slots, slots.allocate(), "b");
  const state = [slots.lastHeartbeats[slot], slots.expired[slot], slots.pendingActions[slot]];
  assert.deepEqual(state, [NaN, 0, 0]);
});

Deno.test("growing keeps the data of all leases, including fractions", () => {
  const slots = new LeaseSlots();
  for (let i = 0; i < 1_000; i++) {
    const slot = slots.allocate();
    const lease = {
      serviceId: `s${i}`,
      registrationId: `r${i}`,
      ttl: i + 0.5,
      isExpired: i % 2 === 1,
    };
    slots.put(slot, lease, i + 0.25);
    slots.schedule(slot, i % 7);
  }
  for (let i = 0; i < 1_000; i++) {
    const numbers = [slots.ttls[i], slots.deadlines[i], slots.expired[i]];
    assert.deepEqual(numbers, [i + 0.5, i + 0.25, i % 2]);
  }
  assert.equal(slots.scheduledCount, 1_000);
  const expected = Array.from({ length: 143 }, (_, i) => 7 * i);
  assert.deepEqual(slots.takeBucket(0), expected);
  assert.deepEqual(slots.takeBucket(0), []);
});

Deno.test("the first, a middle, the last and the only slot can be removed from a bucket", () => {
  for (const [removed, rest] of [[0, [1, 2]], [1, [0, 2]], [2, [0, 1]]] as const) {
    const slots = new LeaseSlots();
    for (let i = 0; i < 3; i++) slots.schedule(slots.allocate(), 5);
    slots.unschedule(removed);
    assert.deepEqual(slots.takeBucket(5), rest);
    slots.schedule(removed, 5);
    slots.unschedule(removed);
    assert.deepEqual(slots.takeBucket(5), []);
  }
});
