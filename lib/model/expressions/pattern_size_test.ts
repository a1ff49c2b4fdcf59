import assert from "node:assert/strict";
import * as fc from "fast-check";
import { RE2JS } from "re2js";
import { estimateInstructions } from "./pattern_size.ts";

/** Without the two instructions that RE2 adds to every pattern. */
function compiledSize(pattern: string): number {
  return RE2JS.compile(pattern).programSize() - 2;
}

Deno.test("the estimate is accurate, also for repeats", () => {
  const patterns = [
    ...["", "abc", "a*b+c?", "(a+)+$", "(((x))){5}", "(?:a{5}){5}", "x{2,7}", "x{0,1000}"],
    ...["a{900}b{900}", "[^]a]{3}b", "[]{2}]{4}", "[[:alpha:]{]{3}", "\\pL{7}\\p{Greek}{2}"],
    ...["\\x{1F600}{3}", "\\Qa{9}\\E{2}", "(?P<n>x){3}", "(?<n>x){3}", "(?i)k{4}", "(?i:k){4}"],
    ...["a{,3}", "a{x}", "^\\b(x|yz)\\.{2,3}$", `${"(".repeat(200)}x${")".repeat(200)}{9}`],
  ];
  for (const pattern of patterns) {
    const [estimate, size] = [estimateInstructions(pattern), compiledSize(pattern)];
    assert.ok(Math.abs(estimate - size) <= 3, `${pattern}: estimated ${estimate}, got ${size}`);
  }
});

Deno.test("no pattern is larger than twice the estimate plus ten", async () => {
  const piece = fc.constantFrom(
    ...["a", "(", "(?:", ")", "|", "*", "+", "?", "{3}", "{2,5}", "{0,9}", "{4,}", "[ab]", "[^]x]"],
    ...[
      "\\d",
      "\\pL",
      "\\Q{2}\\E",
      ".",
      "^",
      "$",
      "(?i)",
      "{",
      "}",
      "[[:digit:]]",
      "\\b",
      "(?P<a>",
    ],
  );
  let validCount = 0;
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 25 }), (pieces) => {
      const pattern = pieces.join("");
      const estimate = estimateInstructions(pattern);
      // Patterns with such an estimate are never compiled.
      if (estimate > 8_000) return;
      try {
        const size = compiledSize(pattern);
        validCount++;
        assert.ok(size <= 2 * estimate + 10, `${pattern}: ${size}, estimated ${estimate}`);
      } catch (error) {
        if (error instanceof assert.AssertionError) throw error;
      }
    }),
    { numRuns: 5_000 },
  );
  assert.ok(validCount > 100, `only ${validCount} valid patterns`);
});

Deno.test("the estimate for a huge pattern is fast", () => {
  const nested = `${"(".repeat(200)}x${")".repeat(200)}{1000}`;
  assert.ok(estimateInstructions(nested) > 400_000);
  assert.ok(estimateInstructions("x{0,1000}".repeat(56)) > 100_000);
  assert.ok(estimateInstructions(`${"(?:".repeat(100)}x${"){9}".repeat(100)}`) > 1e9);
});
