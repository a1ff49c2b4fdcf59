import assert from "node:assert/strict";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { record } from "../pipeline/fixtures_test.ts";
import { compileJson } from "./cel_json.ts";
import type { JsonForm } from "./json_text.ts";
import { EvaluationContext } from "./record.ts";

type Case = readonly [expression: string, expected: string | RegExp];

/** `$.` is short for `record.json.`. */
function check(payload: string, cases: readonly Case[], form?: JsonForm): void {
  const budget = { instructions: PIPELINE_LIMITS.patternInstructions };
  const wrong = cases.flatMap(([expression, expected]) => {
    const compiled = compileJson(expression.replaceAll("$.", "record.json."), budget, form);
    assert.ok(compiled.ok, expression);
    let result: string;
    try {
      result = compiled.value(new EvaluationContext(record(payload)));
    } catch (error) {
      result = (error as Error).message;
    }
    const isRight = typeof expected === "string" ? result === expected : expected.test(result);
    return isRight ? [] : [`${expression}: ${result}`];
  });
  assert.deepEqual(wrong, []);
}

const LONG = "12345678901234567.89";

Deno.test("money is calculated exactly, and keeps its scale", () =>
  check('{"price":1.10,"qty":3,"net":19.99,"a":0.1,"b":0.2,"paid":1000.005}', [
    ["$.price * $.qty", "3.30"],
    ["int($.net * 100)", "1999"],
    ["[$.a + $.b == 0.3, $.a + $.b > 0.3, $.a + $.b in [0.30]]", "[true,false,true]"],
    ['[{"n": [$.a + $.b]} == {"n": [0.3]}, {0.3: "x"}[$.a + $.b]]', '[true,"x"]'],
    ["round($.paid - 1000, 2)", "0.01"],
    ["[round($.qty, 2), round(-$.paid, 2), round($.net)]", "[3.00,-1000.01,20]"],
    ["[[$.a, $.b, $.price].sum(), $.price % 0.25, -$.price, $.a - $.a]", "[1.40,0.10,-1.10,0.0]"],
    ["[math.floor($.net * 100), math.ceil(-$.a), math.abs(-$.price)]", "[1999,0,1.10]"],
    ['[string($.price), "%s %.2f".format([$.price, $.paid])]', '["1.10","1.10 1000.01"]'],
  ]));

Deno.test("long numbers keep their digits", () =>
  check(`{"n":${LONG},"items":[{"n":${LONG}},{"n":12345678901234567.88}],"e":1E5}`, [
    ["$.items.filter(i, i.n > 12345678901234567.88)", `[{"n":${LONG}}]`],
    ["[string($.n), toJson($.n), fromJson(toJson($.n))]", `["${LONG}","${LONG}",${LONG}]`],
    ["$.items.map(i, i.n).sort()", `[12345678901234567.88,${LONG}]`],
    ["[$.items.map(i, i.n).max(), size($.items.distinct())]", `[${LONG},2]`],
    ["[math.least($.n, 12345678901234567.9), int($.n)]", `[${LONG},12345678901234567]`],
    ['"%.1f %.18e".format([$.n, $.n])', '"12345678901234567.9 1.234567890123456789e+16"'],
    ["123456789012345678901234567890 + 1", "123456789012345678901234567891"],
    ["[$.e, $.e + 0, string($.e), 1e-7, .5]", '[1E5,100000,"100000",0.0000001,0.5]'],
    ["optional.ofNonZeroValue(1e-400).hasValue()", "true"],
  ]));

Deno.test("a quotient has 34 digits, for small and large numbers", () =>
  check('{"id":9007199254740993,"small":7,"price":10.00}', [
    ["[$.id / 2, $.small / 2, $.price / 4]", "[4503599627370496.5,3.5,2.50]"],
    ["2.0 / 3", `0.${"6".repeat(33)}7`],
    ["1e40 / 3", `${"3".repeat(34)}000000`],
    ["[7 / 2, int($.id) / 2, type($.id) == int]", "[3.5,4503599627370496.5,true]"],
    ["[int(7 / 2), round(7 / 2, 2), string(7 / 2), 7 / 2 == 3.5]", '[3,3.50,"3.5",true]'],
    ["[int(19.99 * 100) / 100, size([1]) / size([1, 2]), [5, 6][2 / 2]]", "[19.99,0.5,6]"],
    [
      '[double(1 / 4), math.floor(-7 / 2), -(7 / 2), "%.1f".format([7 / 2])]',
      '[0.25,-4,-3.5,"3.5"]',
    ],
    ["$.small / 0", /division by zero$/],
    ["$.small / 0.0", /the result is Infinity/],
    ["math.isFinite($.small / 0.0)", "false"],
  ]));

Deno.test("double() and sqrt give doubles", () =>
  check('{"price":1.10}', [
    ["double($.price) * 3", "3.3000000000000003"],
    ["[round(double($.price) * 3, 2), string(double($.price))]", '[3.3,"1.1"]'],
    ["[math.sqrt(2), double($.price) == 1.10]", "[1.4142135623730951,true]"],
    ['"%.0f".format([double(2.5)])', '"2"'],
  ]));

Deno.test("the digits of a calculation are bounded", () => {
  const squares = (count: number): string => `[$.n]${".map(x, x * x)".repeat(count)}`;
  const digits = /a number has \d+ digits; the limit for expressions is 150000$/;
  check(`{"n":1.1,"huge":1e999999999,"long":${"7".repeat(150_003)},"e":1e${"9".repeat(20)}}`, [
    ["1e999999999 + 1", digits],
    ["1e-999999999 + 1", digits],
    ...["$.huge * 2", "$.huge % 7", "1 / $.huge", "string($.huge)", "round($.huge)", "$.long + 1"]
      .map((expression): Case => [expression, digits]),
    ["math.bitAnd($.huge, 1)", digits],
    ["int($.huge)", /integer overflow/],
    ["$.e > 1", /exponent beyond the limit/],
    [squares(40), /exceeds the cost limit/],
    ["lists.range(1000).map(i, 1e100000 + i)", /exceeds the cost limit/],
    ["[$.huge, $.huge > 1, -$.huge]", "[1e999999999,true,-1e+999999999]"],
  ]);
});

Deno.test("equal numbers are one key", () =>
  check(`{"a":1.50,"b":7.0,"n":${LONG}0,"e":1e3}`, [
    ["[$.a, $.b, $.n, $.e, $.a * 2]", `[1.5,7,${LONG},1000,3]`],
  ], "key"));

Deno.test("times keep their nanoseconds", () =>
  check('{"at":"2026-01-02T03:04:05.123456Z","ns":1767323045123456789}', [
    ["timestamp($.at)", '"2026-01-02T03:04:05.123456Z"'],
    ['toJson([timestamp($.at) + duration("1ns")])', '"[\\"2026-01-02T03:04:05.123456001Z\\"]"'],
    ["timestamp($.ns / 1e9)", '"2026-01-02T03:04:05.123456789Z"'],
    ["timestamp(-0.000001)", '"1969-12-31T23:59:59.999999Z"'],
    ['timestamp("Jan 2 2026 03:04:05.123456 GMT") == timestamp($.at)', "true"],
    ['parseTime($.ns, "%s%N")', '"2026-01-02T03:04:05.123456789Z"'],
    ['parseTime("1767323045123", "%s%L")', '"2026-01-02T03:04:05.123Z"'],
    ['parseTime("1767323045123456", "%s%L")', /is not a time like %s%L$/],
    [
      'formatTime($.at, "%s%f %Q.%L %s%N!")',
      '"1767323045123456 1767323045123.456 1767323045123456000!"',
    ],
    ['[formatTime(-1.25, "%s%L"), formatTime(-0.25, "%s.%L")]', '["-1250","-0.250"]'],
  ]));
