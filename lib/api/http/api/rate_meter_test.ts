import assert from "node:assert/strict";
import { API_LIMITS } from "../../../base/mod.ts";
import { RateMeter } from "./rate_meter.ts";

Deno.test("a rate is known after a second, and unknown after a restart or a long pause", () => {
  let now = 0;
  const rates = new RateMeter({ monotonic: () => now });
  const read = (elapsed: number, count: number) => {
    now += elapsed;
    return rates.read("a", count);
  };
  assert.equal(read(0, 10), null);
  assert.equal(read(100, 20), null);
  assert.equal(read(1_900, 30), 10);
  assert.equal(read(100, 999), 10, "clients that read in between get the same rate");
  assert.equal(read(1_900, 30), 5);
  assert.equal(read(1_000, 5), null);
  assert.equal(read(1_000, 7), 2);
  assert.equal(read(API_LIMITS.rateWindowMaxMs + 1, 1_000), null);
});

Deno.test("one record every 5 s is a steady rate, which falls to 0 when they stop", () => {
  let now = 0;
  const rates = new RateMeter({ monotonic: () => now });
  const read = (second: number) => {
    now = second * 1_000;
    return rates.read("a", Math.floor(Math.min(second, 30) / 5));
  };
  const all = Array.from({ length: 41 }, (_, second) => read(second));
  assert.deepEqual(new Set(all.slice(10, 35)), new Set([0.2]));
  assert.equal(all.at(-1), 0);
});

Deno.test("at the limit, all counters begin again", () => {
  let now = 0;
  const rates = new RateMeter({ monotonic: () => now });
  const readAll = (count: number) => {
    now += 1_000;
    return Array.from({ length: count }, (_, i) => rates.read(String(i), now));
  };
  readAll(API_LIMITS.counters);
  assert.equal(readAll(API_LIMITS.counters).includes(null), false);
  rates.read("one more", 0);
  assert.equal(readAll(1)[0], null);
});
