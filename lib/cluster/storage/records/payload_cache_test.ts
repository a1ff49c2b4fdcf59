import assert from "node:assert/strict";
import { referencedBufferBytes } from "../../../../tests/support/garbage.ts";
import { PayloadCache } from "./payload_cache.ts";

const MIB = 1_024 * 1_024;

Deno.test("the oldest blocks are evicted above the limit", () => {
  const cache = new PayloadCache(3);
  const put = (block: number) => cache.put(block, [new Uint8Array(1)]);
  const cached = () => [1, 2, 3, 4, 5, 6].filter((block) => cache.get(block) !== undefined);
  [1, 2, 3, 4].forEach(put);
  assert.deepEqual(cached(), [2, 3, 4]);
  cache.delete(3);
  [5, 6].forEach(put);
  assert.deepEqual(cached(), [4, 5, 6]);
});

Deno.test("delivered blocks release their memory while the cache stays below its limit", () => {
  const cache = new PayloadCache(8 * MIB);
  cache.put(0, [new Uint8Array(9 * MIB)]);
  const before = referencedBufferBytes();
  for (let block = 1; block <= 500; block++) {
    cache.put(block, [new Uint8Array(MIB)]);
    cache.delete(block - 5);
  }
  const grown = referencedBufferBytes() - before;
  assert.ok(grown < 50 * MIB, `${grown} bytes are still referenced`);
  assert.ok(cache.get(500) !== undefined);
});
