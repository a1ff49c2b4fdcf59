import assert from "node:assert/strict";
import { DELIVERY_LIMITS as limits } from "../../base/mod.ts";
import { type NextProbes, SharedBackoff } from "./shared_backoff.ts";

Deno.test("one stage probes an unreachable address for all, and its success releases them", () => {
  let now = 0;
  const nextProbes: NextProbes = new Map();
  const clock = { monotonic: () => now, wall: () => now };
  const stages = ["a", "a", "b"].map((address) => {
    const backoff = new SharedBackoff({ clock, rng: { next: () => 0 }, limits, nextProbes });
    backoff.onFailure(address);
    return backoff;
  });
  const mayCall = (): boolean[] => stages.map(({ until }) => until <= now);
  const prober = stages[0]!;
  now = limits.coolDownMaxMs;
  assert.deepEqual(mayCall(), [true, true, true]);
  prober.onCall();
  assert.deepEqual(mayCall(), [false, false, true]);
  prober.onFailure("a");
  assert.deepEqual(mayCall(), [false, false, true]);
  prober.reset();
  assert.deepEqual(mayCall(), [true, true, true]);

  now += limits.sharedProbeMaxMs;
  prober.onFailure("a");
  assert.deepEqual(mayCall(), [false, true, true]);
});
