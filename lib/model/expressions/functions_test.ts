import assert from "node:assert/strict";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { compileJson } from "./cel_json.ts";
import { findMistake } from "./cel_mistakes.ts";
import { compileCondition } from "../pipeline/conditions.ts";
import { edge, pipeline, record } from "../pipeline/fixtures_test.ts";
import { EXAMPLE_PAYLOAD, FUNCTIONS } from "./functions/table.ts";
import { type ConditionRecord, EvaluationContext } from "./record.ts";
import { validatePipeline } from "../pipeline/validate.ts";

const NOW = Date.parse("2026-12-17T10:00:00Z");

const ORDER = record({
  ...{
    text: "a😀b",
    n: -2.5,
    count: 6,
    none: null,
    empty: [],
    at: 1797501600,
    long: "a".repeat(20_000),
  },
  items: [{ sku: "b", n: 2 }, { sku: "a", n: 1 }, { n: 2, sku: "b" }],
  mixed: [1, "a"],
});

/** The result as JSON, or the error. */
function run(expression: string, given: ConditionRecord = ORDER): string {
  const compiled = compileJson(expression, { instructions: PIPELINE_LIMITS.patternInstructions });
  if (!compiled.ok) return `refused: ${compiled.error}`;
  const mistake = findMistake(expression);
  if (mistake !== undefined) return `refused: ${mistake}`;
  try {
    return compiled.value(new EvaluationContext(given, NOW));
  } catch (error) {
    return `failed: ${(error as Error).message}`;
  }
}

function check(cases: readonly (readonly [string, string | RegExp])[]): void {
  const wrong = cases.flatMap(([expression, expected]) => {
    const result = run(expression.replaceAll("$.", "record.json."));
    const isRight = typeof expected === "string" ? result === expected : expected.test(result);
    return isRight ? [] : [`${expression}: ${result}`];
  });
  assert.deepEqual(wrong, []);
}

Deno.test("every example of the function table has its result", () => {
  for (const { example: [expression, result] } of FUNCTIONS.values()) {
    assert.equal(run(expression, record(EXAMPLE_PAYLOAD)), result, expression);
  }
});

Deno.test("functions take the values of a payload", () =>
  check([
    ["upper($.text) + $.text.lower()", '"A😀Ba😀b"'],
    ["[$.text.charAt(1), $.text.charAt(3), $.text.substring(2)]", '["😀","","b"]'],
    ['[$.text.indexOf("b"), $.text.lastIndexOf("b", 2), $.text.indexOf("x", 1)]', "[2,2,-1]"],
    ['$.text.replace("", "-") + $.text.reverse()', '"-a-😀-b-b😀a"'],
    ['"aaa".replace("a", "$&", 2)', '"$&$&a"'],
    [
      '"%d %x %s %e 100%%".format([$.count, 255, $.mixed, $.n])',
      '"6 ff [1,\\"a\\"] -2.500000e+00 100%"',
    ],
    ["[math.abs($.n), math.round($.n), math.ceil($.n), math.sign($.n)]", "[2.5,-3,-2,-1]"],
    ["math.abs($.n) * 2 + math.greatest($.count, 1, 7u) + math.bitOr($.count, 1)", "19.0"],
    ["math.least($.items.map(i, i.n))", "1"],
    ["$.items.distinct().sortBy(i, i.sku).map(i, i.sku)", '["a","b"]'],
    [
      "[$.empty.sort(), $.empty.sortBy(i, i), $.empty.first(), $.mixed.reverse()]",
      '[[],[],null,["a",1]]',
    ],
    ["$.items.sortBy(i, [2, 1].sortBy(j, j)[0] * i.n)[0].sku", '"a"'],
    ["$.items.map(lists, lists.size())", "[2,2,2]"],
    ["[$.items[?5].sku.orValue(1), $.?none.?x.orValue(2), $.?none.orValue(3)]", "[1,2,null]"],
    ['record.metadata.?nope.orValue("x") + record.metadata[?"tier"].orValue("")', '"xgold"'],
    ["[$.?x.optMap(x, x), $.?items.optFlatMap(l, l[?0].sku)]", '[null,"b"]'],
    ["$.?count.orValue(0) + 1 > 6 && $.?x.orValue(0) == 0", "true"],
    ['regex.replace("abc", "b*", "-")', '"-a-c-"'],
    ['regex.replace($.text, "", "-")', '"-a-😀-b-"'],
    ['regex.extract($.text, "x")', "null"],
    ["base64.decode(base64.encode(bytes($.text))) == bytes($.text)", "true"],
    ["sha256(record.key) == sha256('\\x01\\x02')", "true"],
    ["int(record.partition)", "3"],
  ]));

Deno.test("times convert to and from strings and numbers", () =>
  check([
    [
      "[string(now()), string(timestamp($.at)), int(now()) == $.at]",
      '["2026-12-17T10:00:00Z","2026-12-17T10:00:00Z",true]',
    ],
    ['timestamp("2026-03-01T10:00:00.123456+01:00")', '"2026-03-01T09:00:00.123456Z"'],
    ['timestamp("2026-03-01 10:00:00")', '"2026-03-01T10:00:00.000Z"'],
    ['string(now() - timestamp("2026-12-17"))', '"36000s"'],
    [
      'formatTime($.at, "%a %e %b %y %-I%P %j %G-%V %U %z")',
      '"Thu 17 Dec 26 10am 351 2026-51 50 +0000"',
    ],
    [
      'formatTime("2027-01-01T00:00:00Z", "%G-W%V %F %T%:z", "America/St_Johns")',
      '"2026-W53 2026-12-31 20:30:00-03:30"',
    ],
    [
      '["00:59:59", "01:00:00", "00:00:00"].map(t, formatTime("2026-03-29T" + t, "%R", "Europe/Berlin"))',
      '["01:59","03:00","01:00"]',
    ],
    ['formatTime(now(), "%H", "+05:00")', '"15"'],
    ['parseTime("Dec 31 23:00:00", "%b %d %T")', '"2025-12-31T23:00:00.000Z"'],
    ['parseTime($.text, "%F")', /failed: .*"a😀b" is not a time like %F$/],
    ["timestamp($.at * 1000)", /failed: .*divide milliseconds by 1000, /],
  ]));

Deno.test("conversions give the right value or fail", () =>
  check([
    ...['""', '" "', '"0b1"', '"0X1F"', '"1.5"'].map((text) =>
      [`int(${text})`, /^failed: .*is not an integer$/] as const
    ),
    ...['""', '"0x10"', '"1e999"'].map((text) => [`double(${text})`, /is not a number$/] as const),
    ['uint("")', /is not an integer$/],
    ['[int("-007"), int(-2.9), uint("7"), double(".5e1")]', "[-7,-2,7,5]"],
    ...["int(1e99)", 'int("9223372036854775808")', "uint(-1)", "(-9223372036854775807 - 1) / -1"]
      .map((expression) => [expression, /^failed: .*integer overflow/] as const),
    ["1e20 * 2", "200000000000000000000"],
    ['[b"é".hex(), b"\\xe9\\351\\n".hex(), br"\\n".hex()]', '["c3a9","e9e90a","5c6e"]'],
    ['string(b"\\xff")', /^failed: .*not UTF-8/],
    ['bytes("[12345678901234567890]").json()', "[12345678901234567890]"],
    ['$.text.split("") + $.text.split("", 2)', '["a","😀","b","a","😀b"]'],
    ['["😀", "\\uff5e"].sort()[1] + "\\u0085 a\\n".trim()', '"😀a"'],
    ['"%s %.0f %.2f %x".format([b"k", 2.5, 0.375, "hi"])', '"k 3 0.38 6869"'],
    ['"%.1f".format([9007199254740993])', '"9007199254740993.0"'],
  ]));

Deno.test("lists and maps compare and keep their values", () =>
  check([
    ["record.partition in [1, 3] && record.partition in $.items.map(i, i.n + 1)", "true"],
    ["[1, 2u] == [1.0, 2] && double($.count) == 6 && $.items[0] == $.items[2]", "true"],
    [
      '{"constructor": 1, "__proto__": 2, "prototype": 3}',
      '{"constructor":1,"__proto__":2,"prototype":3}',
    ],
    [
      '[{6: "a"}[$.count], {6: "a"}["6"], {"6": "a"}[$.count], {-2.5: "a"}[$.n]]',
      '["a","a","a","a"]',
    ],
    ['{1: "a", 2: "b"}.map(k, k * 2)', "[2,4]"],
    ["{$.text: 1, $.text: 2}", /^failed: .*has the key a😀b twice$/],
    ["{$.none: 1}", /^failed: .*a key must be .* got null$/],
    ["[7, 8][$.n]", /^failed: .*index -2.5 < 0$/],
    ["[].exists(x, x > 0)", "false"],
    ["$.none.all(x, true)", /^failed: .*all\(\) needs a list or a map, got null$/],
    ["[5, 6].transformList(i, v, i * v) + [[5, 1].existsOne(i, v, i == v)]", "[0,6,true]"],
  ]));

Deno.test("optional items, quoted names and branches of different types compile", () =>
  check([
    ['[$.count > 5 ? "high" : null, $.count > 6 ? "high" : null]', '["high",null]'],
    ["(true ? 1 : 2.5) / 2", "0.5"],
    ["record.metadata.?nope.orValue(null)", "null"],
    ["[?$.?x, ?($.?count), [1][?0], ?true ? $.?none : $.?x]", "[6,1,null]"],
    ['{?"a": $.?x, ?"b": $.?count, "c": [?$.?x]}', '{"b":6,"c":[]}'],
    ['1 in [?$.?x] || "[?x], .5" == "" // [?', "false"],
    ["[?$.count]", /^failed: .*must be optional/],
    ['[$.?x == $.?y, $.?count == optional.of(6), b"a" < b"ab"]', "[true,true,true]"],
    ["[.99, -.5e1, 1.5]", "[0.99,-5,1.5]"],
    ['[{"a-b": 1}.`a-b`, $.?`c d`, has($.`count`), has($.items[0].sku)]', "[1,null,true,true]"],
  ]));

Deno.test("totals, JSON text, URLs and padding", () =>
  check([
    [
      "[$.items.map(i, i.n).sum(), sum($.empty), sum([1, 2]), $.items.map(i, i.n).sum() / 2]",
      "[5,0,3,2.5]",
    ],
    ["[9007199254740991.0, 2.0].sum()", "9007199254740993.0"],
    ['[duration("1h"), duration("1d")].sum()', '"90000s"'],
    ["$.mixed.sum()", /^failed: .*got string; convert the text/],
    ["[$.none].sum()", /^failed: .*got null/],
    ['[min([2, $.n]), [2, $.count].max(), max(["a", "b"])]', '[-2.5,6,"b"]'],
    ["$.empty.max()", /^failed: .*empty list/],
    ["$.mixed.min()", /^failed: .*all of one kind/],
    [
      "[toJson($.items[0]), fromJson(toJson($.mixed))]",
      '["{\\"sku\\":\\"b\\",\\"n\\":2}",[1,"a"]]',
    ],
    ["fromJson($.text)", /^failed: .*is not JSON$/],
    [
      '[urlDecode("a+b%2B"), urlDecodePath("a+b%20"), urlEncode("é\'&")]',
      '["a b+","a+b ","%C3%A9%27%26"]',
    ],
    ['urlDecode("%e9")', /^failed: .*does not encode UTF-8$/],
    ['[$.text.padStart(4, "0"), $.text.padEnd(4), $.text.padEnd(1)]', '["0a😀b","a😀b ","a😀b"]'],
    ['"%05d|%4s|%-3d|%07.2f".format([$.count, $.text, 1, $.n])', '"00006| a😀b|1  |-002.50"'],
  ]));

Deno.test("days, zones and fractions of times are exact", () =>
  check([
    [
      '["2026-12-15", "2026-12-15T23:30:00-05:00", 0].map(t, date(t))',
      '["2026-12-15","2026-12-15","1970-01-01"]',
    ],
    [
      '["2026-12-15", "2026-12-15T23:30:00Z"].map(t, date(t, "Asia/Tokyo"))',
      '["2026-12-15","2026-12-16"]',
    ],
    ['date(now() - duration("1d12h"))', '"2026-12-15"'],
    ["date($.text)", /^failed: .*is not a time in ISO 8601/],
    ['timestamp("2026-07-01").getDayOfYear()', "181"],
    ['[now().getHours("Europe/Berlin"), now().getDate("-11:00")]', "[11,16]"],
    ['timestamp("2026-03-01T10:00:00.0002Z") > timestamp("2026-03-01T10:00:00.0001Z")', "true"],
    [
      'string(timestamp("2026-03-01T00:00:00.000001Z") - duration("2us"))',
      '"2026-02-28T23:59:59.999999Z"',
    ],
    ['formatTime("2026-03-01T00:00:00.123456Z", "%f")', '"123456"'],
    ['[duration("-0.5s"), duration("-1.5s") + duration("1s")]', '["-0.5s","-0.5s"]'],
    ['timestamp("9999-12-31") + duration("1d")', /^failed: .*outside the years/],
    ...[
      "Thu, 17 Dec 2026 10:00:00 GMT",
      "Dec 17 2026 11:00:00 +0100",
      "December 17, 2026 10:00",
      "12/17/2026 10:00:00 AM",
    ]
      .map((text) => [`timestamp("${text}") == now()`, "true"] as const),
    ...["01.02.2026 10:00:00 +0100", "30 Feb 2026 10:00:00 GMT", "not a time, but order 12"]
      .map((text) => [`timestamp("${text}")`, /is not a time/] as const),
  ]));

Deno.test("arguments that are always wrong are refused", () =>
  check([
    ['formatTime(now(), "yyyy-MM-dd")', /^refused: formatTime\(\): .* write "%Y-%m-%d"$/],
    ['formatTime(now(), "%Y %i")', /^refused: .*the directive %i is unknown/],
    ['formatTime(now(), "%F", "Berlin")', /^refused: .*the zone "Berlin" is unknown/],
    ['parseTime($.text, "%Y-%M-%d")', /^refused: .*the pattern has a minute but no hour/],
    ['regex.extract($.text, "(")', /^refused: pattern "\(" does not compile/],
    ['regex.extract($.text, "(a)(b)")', /^refused: .*has 2 groups/],
    ['regex.replace($.text, "(a)", r"\\2")', /^refused: .*has 1 groups/],
    ['regex.replace($.text, "(a)", "$1")', /^refused: .*the first group is/],
    ['timestamp("2026-02-30T00:00:00Z")', /^refused: .*is not a time/],
    ['duration("1w")', /^refused: .*is not a duration/],
    ['duration("h")', /^refused: .*is not a duration/],
    ['now().getHours("Berlin")', /^refused: getHours\(\): the zone "Berlin" is unknown/],
    ['$.text.padStart(5, "ab")', /^refused: .*must be one character/],
    ['parseDate("30.02.26", "%d.%m.%y")', /^refused: .*is not a time like/],
    ['{"a": 1, "b": 2, "a": $.n}', /^refused: a map has the key a twice$/],
    ['"%d %d".format([$.n])', /^refused: .*no value for %d/],
    ["$.text.substring(-1)", /^refused: .*positions start at 0/],
    ["round($.n, 99)", /^refused: .*0 to 38 digits/],
    ['math.abs("1")', /^refused: .*'math.abs\(string\)'/],
    ['math.greatest($.n, "1")', /^refused: .*only numbers/],
    ['"a".sortBy(x, x)', /^refused: does not type-check/],
    ["$.text.substring__(1)", /^refused: does not type-check/],
    ["$.mixed.sort()", /^failed: .*all of one kind/],
    ["math.abs($.text)", /^failed: .*math.abs\(string\).*if a number is meant/],
  ]));

Deno.test("a stored condition with a wrong argument still runs", () => {
  const condition = {
    type: "expression",
    expression: 'true || now() - duration("1w") < now()',
  } as const;
  const edges = [edge("in", "mask", condition), edge("mask", "out")];
  assert.match(validatePipeline(pipeline({ edges }))[0]?.message ?? "", /is not a duration/);
  assert.equal(compileCondition(condition)(ORDER), true);
});

Deno.test("functions that multiply their input stop at the cost limit", () =>
  check([
    '$.long.replace("a", $.long)',
    'regex.replace($.long, "a", $.long)',
    'regex.extractAll($.long, "a.*b|a")',
    "lists.range(1000000000)",
    '"a".padStart(100000000)',
    '"%100000000s".format($.mixed)',
    '$.long.split("").join($.long)',
    "lists.range(1000).transformList(i, v, lists.range(1000).transformMap(j, w, w))",
    "lists.range(200).map(i, toJson($.long))",
    "lists.range(50000).sort()",
    'lists.range(200).map(i, formatTime(now(), "%F" + string(i)))',
    "lists.range(200).map(i, sha256($.?long.orValue('')))",
  ].map((expression) => [expression, /^failed: .*exceeds the cost limit/])));

Deno.test("uuid() is the same for a repeated record, and differs between records", () => {
  const uuid = run("uuid()", record("a"));
  assert.match(uuid, /^"[\da-f]{8}-[\da-f]{4}-8[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}"$/);
  assert.equal(run("uuid()", record("a", { eventTime: undefined })), uuid);
  const others = [{ partition: 1 }, { sequenceNumber: 1n }, { idempotencyKey: Uint8Array.of(1) }]
    .map((rest) => record("a", rest)).concat(record("b"));
  assert.equal(new Set([uuid, ...others.map((other) => run("uuid()", other))]).size, 5);
});
