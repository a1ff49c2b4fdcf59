import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import { systemTimers } from "../../../base/system.ts";
import type { Call } from "./call.ts";
import { encodeChunked } from "./chunked_response.ts";

const call = { hasEnded: false } as Call;
const EMPTY = Buffer.alloc(0);

/** Encodes each item as `bytes` bytes with its value, and counts encoded items. */
function encoder(bytes: number) {
  let encodedCount = 0;
  const encode = (items: readonly number[]) => {
    encodedCount += items.length;
    return Buffer.concat(items.map((item) => Buffer.alloc(bytes, item)));
  };
  return { encode, encodedCount: () => encodedCount };
}

const items = (count: number) => Array.from({ length: count }, (_, i) => i % 256);

Deno.test("only the uncached part of a large response is encoded twice", async () => {
  const bytes = 1_024;
  const limit = GRPC_LIMITS.cachedResponseBytes / bytes;
  for (const [count, isLarge] of [[limit, false], [limit + 1, true], [3 * limit, true]] as const) {
    const { encode, encodedCount } = encoder(bytes);
    const response = await encodeChunked(systemTimers, call, EMPTY, items(count), encode);
    assert.equal(response.byteLength, count * bytes);
    const message = Buffer.concat([...response.chunks]);
    assert.ok(message.equals(Buffer.concat(items(count).map((item) => Buffer.alloc(bytes, item)))));
    assert.equal(encodedCount() > count, isLarge, `${encodedCount()} of ${count}`);
    assert.ok(
      encodedCount() <= 2 * count - (isLarge ? limit / 2 : 0),
      `${encodedCount()} of ${count}`,
    );
  }
});

Deno.test("encoding that differs between passes is a fatal error", async () => {
  let bytes = 1_024;
  const encode = (slice: readonly number[]) => Buffer.alloc(slice.length * bytes);
  const all = items(2 * GRPC_LIMITS.cachedResponseBytes / bytes);
  const response = await encodeChunked(systemTimers, call, EMPTY, all, encode);
  bytes++;
  assert.throws(() => [...response.chunks], { name: "FatalError" });
});
