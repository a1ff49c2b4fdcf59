import assert from "node:assert/strict";
import { Decimal128, Double } from "mongodb";
import { systemClock } from "../../base/system.ts";
import { NESTED_TIMES, NO_SHAPE, QUOTIENTS } from "../../model/record/mod.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { ValueCounts } from "../../steps/value_counts.ts";
import { Documents } from "./documents.ts";

Deno.test("a fraction is a double only if it reads back as the same number", () => {
  const documents = new Documents([], new ValueCounts("type_doubtful"));
  const convert = (json: string): unknown =>
    documents.toDocument(`{"a":${json}}`, undefined).get("a");
  for (const json of ["1234567890123456.7", "0.10000000000000001", "1e400", "1e-400"]) {
    assert.deepEqual(convert(json), Decimal128.fromString(json));
  }
  for (const json of ["0.1", "1.50", "0.0", "-0.0", "1E23", "0.30000000000000004"]) {
    assert.deepEqual(convert(json), new Double(Number(json)));
  }
});

Deno.test("a nested time that stays a string is counted", () => {
  const changed = new ValueCounts("type_doubtful");
  const shape = { ...NO_SHAPE, [NESTED_TIMES]: new Map([["a.at", "date"]]) };
  for (const value of ['{"at":"2026-03-01"}', '[{"at":"2026-03-01"}]', '{"at":null}', "1"]) {
    new Documents([], changed).fromPayload(`{"a":${value}}`, shape);
  }
  const status = new StageNotices(systemClock);
  changed.report(status);
  assert.match(status.warnings.join(), /^2 values were stored as strings in the field "a.at"/);
});

Deno.test("a quotient is a double, and another long number a decimal", () => {
  const third = `0.${"3".repeat(34)}`;
  const shape = { ...NO_SHAPE, [QUOTIENTS]: new Map([["a", ""], ["b", ""]]) };
  const document = new Documents([], new ValueCounts("type_doubtful"))
    .fromPayload(`{"a":${third},"b":2,"c":${third}}`, shape);
  const expected = [new Double(1 / 3), new Double(2), Decimal128.fromString(third)];
  assert.deepEqual([...document.values()], expected);
});
