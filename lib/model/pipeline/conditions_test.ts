import assert from "node:assert/strict";
import { ConveyorError } from "../../base/mod.ts";
import { compileCondition } from "./conditions.ts";
import { record } from "./fixtures_test.ts";
import { EvaluationError } from "../expressions/evaluation_error.ts";
import type { Condition } from "./spec.ts";

const ALWAYS: Condition = { type: "always" };
const NEVER: Condition = { type: "not", condition: ALWAYS };

function matches(condition: Condition | undefined, given = record()): boolean {
  return compileCondition(condition)(given);
}

Deno.test("a missing condition and `always` match every record", () => {
  assert.equal(matches(undefined), true);
  assert.equal(matches(ALWAYS), true);
});

Deno.test("record_type matches the exact type", () => {
  assert.equal(matches({ type: "record_type", recordType: "order.created" }), true);
  assert.equal(matches({ type: "record_type", recordType: "order" }), false);
});

Deno.test("metadata_match matches if the key exists and the pattern matches its value", () => {
  const region = (pattern: string, key = "region"): Condition => {
    return { type: "metadata_match", key, pattern };
  };
  assert.equal(matches(region("^eu-")), true);
  assert.equal(matches(region("west")), true);
  assert.equal(matches(region("^west")), false);
  assert.equal(matches(region("", "nope")), false);
  assert.equal(matches(region("", "constructor")), false);
  const long = record({}, { metadata: new Map([["region", "a".repeat(4_000_000)]]) });
  assert.throws(() => matches(region("(a+)+"), long), EvaluationError);
});

Deno.test("and, or and not combine conditions", () => {
  const of = (type: "and" | "or", ...conditions: Condition[]): Condition => ({ type, conditions });
  assert.equal(matches(of("and", ALWAYS, ALWAYS)), true);
  assert.equal(matches(of("and", ALWAYS, NEVER)), false);
  assert.equal(matches(of("or", NEVER, ALWAYS)), true);
  assert.equal(matches(of("or", NEVER, NEVER)), false);
  assert.equal(matches({ type: "not", condition: of("or", NEVER) }), true);
});

Deno.test("an error counts only if no other condition decides", () => {
  const failing: Condition = { type: "expression", expression: "record.json.nope == 1" };
  for (const conditions of [[failing, ALWAYS], [ALWAYS, failing]]) {
    assert.equal(matches({ type: "or", conditions }), true);
    assert.throws(() => matches({ type: "and", conditions }), EvaluationError);
  }
  for (const conditions of [[failing, NEVER], [NEVER, failing]]) {
    assert.equal(matches({ type: "and", conditions }), false);
    assert.throws(() => matches({ type: "or", conditions }), EvaluationError);
  }
  assert.throws(() => matches({ type: "not", condition: failing }), EvaluationError);
});

Deno.test("an invalid condition is rejected with its error", () => {
  const invalid: readonly [Condition, RegExp][] = [
    [
      { type: "expression", expression: "record.type" },
      /^condition\.expression: must return bool, returns string$/,
    ],
    [
      { type: "metadata_match", key: "", pattern: "" },
      /^condition\.metadata_match\.key: is missing/,
    ],
    [
      { type: "metadata_match", key: "a", pattern: "(" },
      /^condition\.metadata_match\.pattern: does/,
    ],
    [{ type: "and", conditions: [] }, /^condition\.and\.conditions: is empty/],
    [{ type: "not", condition: { type: "or", conditions: [] } }, /^condition\.not\.condition\.or/],
  ];
  for (const [condition, message] of invalid) {
    assert.throws(() => compileCondition(condition), (error) => {
      assert.ok(error instanceof ConveyorError && error.code === "invalid_argument");
      assert.match(error.message, message);
      return true;
    });
  }
});
