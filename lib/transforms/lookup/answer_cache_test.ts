import assert from "node:assert/strict";
import { AnswerCache } from "./answer_cache.ts";

const LIMITS = { maxKeys: 3, maxBytes: 10_000, ttl: 10, missTtl: 10 };

function add(cache: AnswerCache, keys: string, chars = 1): void {
  for (const key of keys) cache.set(key, { kind: "found", json: "1".repeat(chars) }, 0);
}

function keysOf(cache: AnswerCache): string {
  return [..."abcdef"].filter((key) => cache.get(key, 0) !== undefined).join("");
}

Deno.test("a full cache drops its oldest key without a hit", () => {
  const cache = new AnswerCache(LIMITS);
  add(cache, "abc");
  cache.get("a", 0);
  add(cache, "de");
  assert.equal(keysOf(cache), "ade");
  add(cache, "f");
  assert.equal(keysOf(cache).length, 3);
});

Deno.test("the cache is bounded in bytes, and a replaced answer counts once", () => {
  const cache = new AnswerCache({ ...LIMITS, maxKeys: 100 });
  add(cache, "aaaabc", 2_000);
  add(cache, "d", 5_000);
  assert.equal(keysOf(cache), "bc");
});
