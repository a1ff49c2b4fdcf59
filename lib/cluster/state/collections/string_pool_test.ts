import assert from "node:assert/strict";
import { StringPool } from "./string_pool.ts";

Deno.test("interned values equal the originals, also after the cache was cleared", () => {
  const pool = new StringPool();
  for (let i = 0; i < 20_000; i++) {
    const string = `string ${i % 7_000}`;
    assert.equal(pool.intern(string), string);
    assert.deepEqual(pool.internList([string, "x"]), [string, "x"]);
  }
  const long = "x".repeat(1_000);
  assert.equal(pool.intern(long), long);
});

Deno.test("equal lists are shared, and lists with the same cache key are not confused", () => {
  const pool = new StringPool();
  const first = pool.internList(["a", "b"]);
  assert.equal(pool.internList(["a", "b"]), first);
  assert.deepEqual(pool.internList(["a\nb"]), ["a\nb"]);
  assert.deepEqual(pool.internList(["a", "b"]), ["a", "b"]);
  assert.deepEqual([pool.internList([]), pool.internList([""])], [[], [""]]);
  const many = Array.from({ length: 1_000 }, (_, i) => String(i));
  assert.deepEqual(pool.internList(many), many);
});
