import assert from "node:assert/strict";
import * as fc from "fast-check";
import { TOKEN_LIMITS } from "../mod.ts";
import { isNamePattern, matchesPattern } from "./name_pattern.ts";

Deno.test("a star matches any characters, everything else only itself", () => {
  for (
    const [pattern, matching, others] of [
      ["orders", ["orders"], ["orders2", "order", "", "ORDERS"]],
      ["orders*", ["orders", "orders-eu"], ["my-orders"]],
      ["*-eu", ["-eu", "orders-eu"], ["orders-eu-1"]],
      ["a*b*c", ["abc", "a-b-c", "abbc"], ["ab", "ac", "acb"]],
      ["a*a", ["aa", "aba"], ["a"]],
      ["ab*ba", ["abba", "ab-ba"], ["aba"]],
      ["a*bc*cd", ["abccd"], ["abcd"]],
      ["*", ["", "a/b.c"], []],
      [".+", [".+"], ["ab"]],
    ] as const
  ) {
    for (const name of matching) assert.ok(matchesPattern(pattern, name), `${pattern} ${name}`);
    for (const name of others) assert.ok(!matchesPattern(pattern, name), `${pattern} ${name}`);
  }
});

Deno.test("patterns match as the regular expressions that they stand for", async () => {
  const parts = fc.string({ unit: fc.constantFrom("a", "b", "*"), maxLength: 8 });
  const names = fc.string({ unit: fc.constantFrom("a", "b"), maxLength: 10 });
  await fc.assert(fc.property(parts, names, (pattern, name) => {
    const expected = new RegExp(`^${pattern.replaceAll("*", ".*")}$`).test(name);
    assert.equal(matchesPattern(pattern, name), expected);
  }));
});

Deno.test("a pattern has no blanks or commas, and a limited length", () => {
  for (const pattern of ["orders*", "*", "a/b", "x".repeat(TOKEN_LIMITS.patternLength)]) {
    assert.ok(isNamePattern(pattern), pattern);
  }
  for (const pattern of ["", "a b", "a,b", "\ud800", "x".repeat(TOKEN_LIMITS.patternLength + 1)]) {
    assert.ok(!isNamePattern(pattern), pattern);
  }
});
