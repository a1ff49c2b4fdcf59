import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { SchemaElement } from "hyparquet";
import { CellRows } from "../../model/record/mod.ts";
import { bytesOfInteger } from "../../model/values/mod.ts";
import { ONE_COLUMN } from "./page_cells.ts";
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

/** Returns whether the value is usual, after it has compared the cell with the JSON of the converter. */
function writeChecked(element: SchemaElement, value: unknown): boolean {
  const { type, toJson } = leafTypeOf(element);
  const rows = new CellRows();
  rows.admit(ONE_COLUMN);
  rows.startRow();
  const isUsual = usualWriterOf(element, type)!(value, rows);
  if (isUsual) assert.equal(rows.jsonAt(0), toJson(value));
  else assert.deepEqual([rows.size, rows.cellCount], [0, 0]);
  return isUsual;
}

Deno.test("a usual value of a file is written as its converter writes it", () => {
  for (const element of ELEMENTS) {
    for (const integer of VALUES) {
      const value = element.type === "INT64" ? integer : bytesOfInteger(integer, 16);
      const isUsual = Number.isSafeInteger(Number(integer));
      assert.equal(writeChecked(element, value), isUsual, `${integer}`);
    }
  }
});

Deno.test("a date is usual unless it means infinity", () => {
  const element = { name: "day", type: "INT32", converted_type: "DATE" } as const;
  for (const days of [0, -1, 20_000, -800_000, 3_000_000, 2 ** 31 - 2]) {
    assert.ok(writeChecked(element, days));
  }
  for (const days of [2 ** 31 - 1, 1 - 2 ** 31]) assert.ok(!writeChecked(element, days));
});

Deno.test("a double is usual if its shortest text has few digits and no exponent", async () => {
  const element = { name: "x", type: "DOUBLE" } as const;
  for (const value of [0, 1, -0.5, 19.99, 100, 0.000001, 999_999_999.999999]) {
    assert.ok(writeChecked(element, value), `${value}`);
  }
  for (const value of [-0, 1e-7, -1e-300, 0.1 + 0.2, 1e21, NaN, Infinity, undefined]) {
    assert.ok(!writeChecked(element, value), `${value}`);
  }
  const decimals = fc.tuple(fc.maxSafeInteger(), fc.nat(18), fc.nat(9))
    .map(([digits, dropped, scale]) => Math.trunc(digits / 10 ** dropped) / 10 ** scale);
  await fc.assert(
    fc.property(fc.oneof(decimals, fc.double()), (value) => void writeChecked(element, value)),
    { numRuns: 5_000 },
  );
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
