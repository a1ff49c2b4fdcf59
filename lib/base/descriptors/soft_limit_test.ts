import assert from "node:assert/strict";
import { raiseSoftLimit } from "./soft_limit.ts";

const UNLIMITED = 2 ** 63;

type Kernel = { soft: number; hard: number; perProcess?: number; refusesAbove?: number };

/** Returns the reported limit, and the soft limit that the kernel has afterwards. */
function raise({ soft, hard, perProcess, refusesAbove = hard }: Kernel): [number, number] {
  const trySetSoft = (limit: number): boolean => {
    if (limit > refusesAbove) return false;
    soft = limit;
    return true;
  };
  return [raiseSoftLimit({ soft, hard, perProcess, trySetSoft }), soft];
}

Deno.test("Linux gets its hard limit", () => {
  assert.deepEqual(raise({ soft: 1_024, hard: 524_288 }), [524_288, 524_288]);
  assert.deepEqual(raise({ soft: 100, hard: 100 }), [100, 100]);
});

Deno.test("macOS gets the lower of its hard limit and kern.maxfilesperproc", () => {
  const mac = { soft: 256, hard: UNLIMITED, perProcess: 61_440 };
  assert.deepEqual(raise(mac), [61_440, 61_440]);
  assert.deepEqual(raise({ ...mac, hard: 2_000 }), [2_000, 2_000]);
});

Deno.test("a soft limit above kern.maxfilesperproc stays, and does not count", () => {
  const afterDeno = { soft: 1_048_575, hard: UNLIMITED, perProcess: 61_440 };
  assert.deepEqual(raise(afterDeno), [61_440, 1_048_575]);
});

Deno.test("an older macOS gets OPEN_MAX", () => {
  const mac = { soft: 256, hard: UNLIMITED, refusesAbove: 10_240 };
  assert.deepEqual(raise({ ...mac, perProcess: 24_576 }), [10_240, 10_240]);
  assert.deepEqual(raise(mac), [10_240, 10_240]);
});

Deno.test("a refusal leaves the soft limit as it is", () => {
  assert.deepEqual(raise({ soft: 256, hard: 4_096, refusesAbove: 0 }), [256, 256]);
  assert.deepEqual(raise({ soft: 20_000, hard: 65_536, refusesAbove: 20_000 }), [20_000, 20_000]);
});
