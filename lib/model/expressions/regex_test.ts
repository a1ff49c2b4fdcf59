import assert from "node:assert/strict";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { compileRegex, CostLimitError, type Regex } from "./regex.ts";

function regex(pattern: string): Regex {
  const compiled = compileRegex(pattern, { instructions: PIPELINE_LIMITS.pipelineInstructions });
  if (!compiled.ok) throw new Error(compiled.error);
  return compiled.value;
}

function errorOf(pattern: string, instructions: number = PIPELINE_LIMITS.pipelineInstructions) {
  const compiled = compileRegex(pattern, { instructions });
  return compiled.ok ? "" : compiled.error;
}

Deno.test("a pattern matches anywhere in the input unless it is anchored", () => {
  assert.equal(regex("u-w").matches("eu-west"), true);
  assert.equal(regex("^u-w").matches("eu-west"), false);
  assert.equal(regex("^eu-(west|north)$").matches("eu-west"), true);
  assert.equal(regex("").matches(""), true);
  assert.equal(regex("(?i)É").matches("caffé"), true);
});

Deno.test("syntax that RE2 does not support is rejected, since it could take exponential time", () => {
  for (const pattern of ["(", "[", "a{2,1}", "(?=a)", "\\1", "(a{60}){20}", "*"]) {
    assert.match(errorOf(pattern), /^does not compile: /, pattern);
  }
  assert.match(errorOf("(".repeat(250) + ")".repeat(250) + "[".repeat(9)), /^does not compile/);
});

Deno.test("patterns that make backtracking engines hang match in linear time", () => {
  const input = "a".repeat(50_000) + "!";
  for (const pattern of ["(a+)+$", "(a|aa)+$", "^(([a-z])+.)+[A-Z]([a-z])+$", "(x+x+)+y"]) {
    assert.equal(regex(pattern).matches(input), false, pattern);
  }
});

Deno.test("the length and size of patterns are limited", () => {
  const { patternLength, patternInstructions } = PIPELINE_LIMITS;
  assert.equal(errorOf("a".repeat(patternLength)), "");
  assert.match(errorOf("a".repeat(patternLength + 1)), /^is 513 characters, the limit is 512$/);
  assert.equal(errorOf("a{900}b{900}"), "");
  assert.match(
    errorOf("a{900}b{900}c{900}"),
    /^compiles to 27\d\d instructions, the limit is 2000$/,
  );
  // A pattern with a huge estimate is not compiled.
  const huge = errorOf("x{0,1000}".repeat(56));
  assert.equal(huge, "compiles to about 112000 instructions, the limit is 2000");
  const budget = { instructions: patternInstructions };
  assert.ok(compileRegex("a{900}b{900}", budget).ok);
  assert.ok(compileRegex("a{900}", budget).ok);
  assert.match(
    errorOf("a", budget.instructions),
    /^exceeds the limit of 20000 instructions for all patterns$/,
  );
});

Deno.test("the product of pattern size and input length is limited", () => {
  const { searchSteps } = PIPELINE_LIMITS;
  const pattern = regex("b$");
  const maxLength = Math.floor(searchSteps / pattern.instructions);
  assert.equal(pattern.matches("a".repeat(maxLength)), false);
  assert.throws(() => pattern.matches("a".repeat(maxLength + 1)), CostLimitError);
});
