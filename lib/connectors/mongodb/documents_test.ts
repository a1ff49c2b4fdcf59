import assert from "node:assert/strict";
import { Decimal128, Double } from "mongodb";
import { ChangedValues } from "../../steps/changed_values.ts";
import { Documents } from "./documents.ts";

Deno.test("a fraction is a double only if it reads back as the same number", () => {
  const documents = new Documents([], new ChangedValues());
  const convert = (json: string): unknown =>
    documents.toDocument(`{"a":${json}}`, undefined).get("a");
  for (const json of ["1234567890123456.7", "0.10000000000000001", "1e400", "1e-400"]) {
    assert.deepEqual(convert(json), Decimal128.fromString(json));
  }
  for (const json of ["0.1", "1.50", "0.0", "-0.0", "1E23", "0.30000000000000004"]) {
    assert.deepEqual(convert(json), new Double(Number(json)));
  }
});
