import assert from "node:assert/strict";
import { detached } from "./library_column.ts";

Deno.test("the statistics of a row group keep nothing of its buffers", () => {
  const column = new Uint8Array(1_000).fill(7);
  const copy = detached({ min_value: column.subarray(3, 5), max_value: "z", null_count: 1n });
  assert.deepEqual(copy, { min_value: Uint8Array.of(7, 7), max_value: "z", null_count: 1n });
  assert.equal(copy.min_value.buffer.byteLength, 2);
});
