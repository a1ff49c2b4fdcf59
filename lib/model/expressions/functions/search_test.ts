import assert from "node:assert/strict";
import * as fc from "fast-check";
import { findFirst, findLast, scan, splitAt } from "./search.ts";

Deno.test("the linear search finds what V8 finds", async () => {
  const unit = fc.constantFrom("a", "b");
  const parts = fc.string({ unit, minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(fc.string({ unit, minLength: 10 }), parts, fc.nat(12), (text, part, from) => {
      assert.equal(scan(text, part, from, "first"), text.indexOf(part, from));
      assert.equal(scan(text, part, 0, "last"), text.lastIndexOf(part));
    }),
    { seed: 1, numRuns: 500 },
  );
});

Deno.test("a long part that almost matches everywhere is found", () => {
  const run = "a".repeat(200_000);
  const part = `${run}b`;
  const text = `a${part}${part}${run}${run}`;
  assert.equal(findFirst(text, part), 1);
  assert.equal(findLast(text, part), 200_002);
  assert.equal(findLast(text, part, 200_001), 1);
  assert.deepEqual(splitAt(text, part).map(({ length }) => length), [1, 0, 400_000]);
});
