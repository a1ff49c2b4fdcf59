import assert from "node:assert/strict";
import type { SchemaElement } from "hyparquet";
import { bytesOfInteger } from "../../model/values/mod.ts";
import { JsonBytes } from "../schemas/json_bytes.ts";
import { usualWriterOf } from "./usual_values.ts";
import { leafTypeOf } from "./values.ts";

const ELEMENTS = [
  { type: "INT64" },
  ...[0, 2, 9, 15].flatMap((scale) =>
    ["INT64", "FIXED_LEN_BYTE_ARRAY"].map((type) => ({
      type,
      logical_type: { type: "DECIMAL", precision: 18, scale },
    }))
  ),
  ...["MILLIS", "MICROS", "NANOS"].flatMap((unit) =>
    [true, false].map((isAdjustedToUTC) => ({
      type: "INT64",
      logical_type: { type: "TIMESTAMP", unit, isAdjustedToUTC },
    }))
  ),
] as SchemaElement[];

const VALUES = [0n, 1n, 7n, 1_000n, 86_399_999n, 1_772_359_200_120_000n, 2n ** 31n, 10n ** 15n]
  .flatMap((it) => [it, it - 1n, it * 3n + 5n])
  .concat(2n ** 53n - 1n, 2n ** 53n, 2n ** 53n + 1n, 2n ** 63n - 1n)
  .flatMap((it) => [it, -it]);

Deno.test("a usual value of a file is written as its converter writes it", () => {
  for (const element of ELEMENTS) {
    const { type, toJson } = leafTypeOf(element);
    const write = usualWriterOf(element, type)!;
    for (const integer of VALUES) {
      const value = element.type === "INT64" ? integer : bytesOfInteger(integer, 16);
      const output = new JsonBytes();
      const isUsual = Number.isSafeInteger(Number(integer));
      assert.equal(write(value, output), isUsual, `${integer}`);
      assert.equal(output.textFrom(0), isUsual ? toJson(value) : "");
    }
  }
});

Deno.test("the largest date and timestamp are infinity, except in nanoseconds", () => {
  const read = (element: object, value: unknown) =>
    leafTypeOf(element as SchemaElement).toJson(value);
  const timestamp = (unit: string) => ({
    type: "INT64",
    logical_type: { type: "TIMESTAMP", unit },
  });
  assert.equal(read(timestamp("MILLIS"), 2n ** 63n - 1n), '"infinity"');
  assert.equal(read(timestamp("MICROS"), 1n - 2n ** 63n), '"-infinity"');
  assert.equal(read(timestamp("NANOS"), 2n ** 63n - 1n), '"2262-04-11T23:47:16.854775807"');
  assert.equal(read({ type: "INT32", converted_type: "DATE" }, 2 ** 31 - 1), '"infinity"');
});
