import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { FieldType } from "../record/mod.ts";
import { dateOf, daysOf } from "./calendar.ts";
import {
  fitOf,
  type Notation,
  parserOf,
  parseType,
  printerOf,
  type ScalarType,
  typeName,
  unscaledOf,
  widen,
} from "./mod.ts";

const typeOf = (name: string) => parseType(name) as ScalarType;
const SEED = { seed: Number(Deno.env.get("PROPERTY_SEED") ?? 1) };

function again(name: string, json: string, notation: Notation = {}): string | undefined {
  const value = parserOf(typeOf(name), notation)(json);
  return value === undefined ? undefined : printerOf(typeOf(name), notation)(value);
}

Deno.test("no notation takes a value that its type does not have", () => {
  const lenient: Notation = {
    acceptsStrings: true,
    acceptsDates: true,
    assumesUtc: true,
  };
  const cases = {
    timestamp: [
      '"2026-03-01T12:00:00+25:99"',
      '"2026-02-30T00:00Z"',
      '"2026-03-01T24:00:01Z"',
      '"2026-03-01T00:00:00.1234567Z"',
    ],
    date: ['"2026-13-01"', '"2100-02-29"', '"2026-03-01T12:00"', '"04.03.2026"'],
    time: ['"24:00:01"', '"-01:00"', '"12:60"'],
    float: ["1e-60", "1e39", "16777217", '"0x10"', '""', "true"],
    double: ["9007199254740993", "1e-400"],
    int32: ["2147483648", "1.5", "1e1000000000"],
    uint64: ["-1", "18446744073709551616"],
    "decimal(5,2)": ["1.234", "1000", '"NaN"'],
    bytes: ['"QR=="', '"a b"', '"\\\\x0"', "1"],
    string: ['"\\ud800"', "1"],
  };
  for (const [name, values] of Object.entries(cases)) {
    for (const json of values) {
      assert.equal(again(name, json, lenient), undefined, `${name} ${json}`);
    }
  }
});

Deno.test("each notation is one difference", () => {
  const cases: [
    keyof Notation,
    type: string,
    json: string,
    without: string | undefined,
    with_: string,
  ][] = [
    ["acceptsStrings", "int32", '"7"', undefined, "7"],
    ["acceptsDates", "timestamp", '"2026-03-01"', undefined, '"2026-03-01T00:00:00Z"'],
    ["assumesUtc", "timestamp", '"2026-03-01 12:00"', undefined, '"2026-03-01T12:00:00Z"'],
    ["hasDurations", "time", '"-100:00:00"', undefined, '"-100:00:00"'],
    ["hasCounts", "date", "2932897", undefined, "2932897"],
    ["padsFractions", "time", '"12:00:00.5"', '"12:00:00.5"', '"12:00:00.500"'],
  ];
  for (const [name, type, json, without, with_] of cases) {
    assert.deepEqual(
      [again(type, json), again(type, json, { [name]: true })],
      [without, with_],
      name,
    );
  }
});

Deno.test("the calendar agrees with Date, and goes beyond it", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -1e8, max: 1e8 }), (days) => {
      const date = new Date(days * 86_400_000);
      assert.equal(dateOf(days), date.toISOString().split("T")[0]);
      assert.equal(daysOf(date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()), days);
    }),
    { ...SEED, numRuns: 20_000 },
  );
  assert.equal(again("date", '"5874897-12-31"'), '"+5874897-12-31"');
  assert.equal(again("date", '"0001-12-31 BC"'), '"0000-12-31"');
});

Deno.test("what is printed is parsed as the same value", async () => {
  const cases: [string, fc.Arbitrary<unknown>][] = [
    ["float", fc.float()],
    ["double", fc.double()],
    ["decimal(38,10)", fc.bigInt({ min: 1n - 10n ** 38n, max: 10n ** 38n - 1n })],
    ["timestamp(9)", fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
    ["local_timestamp", fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
    ["bytes", fc.uint8Array()],
  ];
  for (const [name, values] of cases) {
    const parse = parserOf(typeOf(name), {});
    await fc.assert(
      fc.property(values, (value) => {
        const parsed = parse(printerOf(typeOf(name), {})(value as never));
        assert.deepEqual(typeof value === "bigint" ? BigInt(parsed as number) : parsed, value);
      }),
      SEED,
    );
  }
});

Deno.test("a value is exact, rounded or too large for a type", () => {
  const cases = {
    "decimal(5,2)": {
      exact: ["1.2300", '"999.99"', "0e9", '"x"'],
      rounded: ["1.239", "1e-3"],
      tooLarge: ["1000"],
    },
    float: {
      exact: ["0.1", "0.100000001", '"NaN"', "353573.12", "353573.13"],
      rounded: ["52.5200066123", "1e-60", "353573.11", "16777217"],
      tooLarge: ["1e39"],
    },
    double: {
      exact: ["0.10000000000000001", "8.719107918046781e+16", "9.999999999999999e+22"],
      rounded: ["9007199254740993"],
    },
    int32: { exact: ["3.0"], rounded: ["1.5"], tooLarge: ["3e9"] },
    date: { exact: ['"2026-03-01T00:00:00+01:00"'], rounded: ['"3/1/2026 9:30"'] },
    "timestamp(3)": {
      exact: ['"2026-03-01T12:00:00.123000Z"'],
      rounded: ['"2026-03-01 12:00:00.1234"'],
    },
    "time(0)": { exact: ['"1.5 days"'], rounded: ['"2026-03-01 12:00:00"', '"PT1.6S"'] },
    "decimal(3,1)[]": { exact: ["[1.5,null]"], rounded: ["[[1],[1.25]]", '"{1,1.25}"'] },
  };
  for (const [name, fits] of Object.entries(cases)) {
    for (const [fit, values] of Object.entries(fits)) {
      for (const json of values) assert.equal(fitOf(typeOf(name))?.(json), fit, `${name} ${json}`);
    }
  }
});

Deno.test("two types widen to one that has the values of both", () => {
  const cases = [
    ["int32", "int64", "int64"],
    ["int64", "uint64", "decimal(20,0)"],
    ["decimal(9,2)", "decimal(6,4)", "decimal(11,4)"],
    ["int32", "decimal(4,2)", "decimal(12,2)"],
    ["float", "int32", "double"],
    ["double", "int64", "decimal"],
    ["date", "timestamp(3)", "timestamp(3)"],
    ["time(3)", "time(9)", "time(9)"],
    ["uuid", "string", "string"],
    ["float[]", "double[]", "double[]"],
    ["timestamp", "local_timestamp", undefined],
    ["int64", "string", undefined],
    ["bytes", "string", undefined],
  ] as const;
  const nameOf = (type: FieldType | undefined) => type && typeName(type);
  for (const [a, b, wide] of cases) {
    assert.deepEqual([widen(typeOf(a), typeOf(b)), widen(typeOf(b), typeOf(a))].map(nameOf), [
      wide,
      wide,
    ]);
  }
  const wide = typeOf("decimal(12,4)");
  assert.equal(widen(wide, typeOf("decimal(9,2)")), wide);
});

Deno.test("a timestamp in the usual form has the value that it has with a space", () => {
  const dates = [
    "1000-01-01",
    "1969-12-31",
    "2024-02-29",
    "2026-02-29",
    "2026-13-01",
    "9999-12-31",
  ];
  const clocks = ["00:00:00", "23:59:50", "10:00:00.000", "10:00:00.120", "01:02:03.123456789"];
  for (const name of ["timestamp(3)", "timestamp(9)", "local_timestamp(6)"]) {
    const parse = parserOf(typeOf(name), {});
    for (const text of dates.flatMap((date) => clocks.map((clock) => `${date}T${clock}`))) {
      for (const json of ["", "Z", "+00:00"].map((zone) => `"${text}${zone}"`)) {
        assert.equal(parse(json), parse(json.replace("T", " ")), `${name} ${json}`);
      }
    }
  }
});

Deno.test("a plain fraction has the unscaled value of the same number with an exponent", () => {
  const texts = ["0.0", "-0.00", "1.5", "-0.05", "007.10", "999.99", "10.357019999999999"];
  for (const text of texts) {
    for (const scale of [0, 1, 2, 16]) {
      for (const precision of [2, 4, 5, 18, 38]) {
        assert.equal(unscaledOf(text, scale, precision), unscaledOf(`${text}e0`, scale, precision));
      }
    }
  }
});
