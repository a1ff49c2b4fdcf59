import assert from "node:assert/strict";
import { MIB } from "../mod.ts";
import { findGrowthLimits } from "./growth_limits.ts";

Deno.test("a record may grow with the lower of the memory limit and the heap limit", () => {
  for (
    const [limit, heapLimit, expected] of [
      [256, 4096, 32],
      [512, 4096, 32],
      [1024, 4096, 160],
      [65536, 512, 32],
      [65536, 4096, 928],
    ] as const
  ) {
    const limits = findGrowthLimits({ limit: limit * MIB, heapLimit: heapLimit * MIB });
    assert.equal(limits.recordGrowthBytes / MIB, expected);
  }
});
