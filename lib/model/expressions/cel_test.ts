import assert from "node:assert/strict";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { compileExpression } from "./cel.ts";
import { compileJson } from "./cel_json.ts";
import { EvaluationError } from "./evaluation_error.ts";
import { record } from "../pipeline/fixtures_test.ts";
import { type ConditionRecord, EvaluationContext } from "./record.ts";

const BUDGET = () => ({ instructions: PIPELINE_LIMITS.pipelineInstructions });

function matches(expression: string, given: ConditionRecord): boolean {
  const compiled = compileExpression(expression, BUDGET());
  if (!compiled.ok) throw new Error(`${expression} ${compiled.error}`);
  return compiled.value(new EvaluationContext(given));
}

function assertFails(expression: string, given: ConditionRecord, message: RegExp): void {
  assert.throws(() => matches(expression, given), (error) => {
    assert.ok(error instanceof EvaluationError, String(error));
    assert.match(error.message, message, expression);
    return true;
  });
}

function errorOf(expression: string): string {
  const compiled = compileExpression(expression, BUDGET());
  return compiled.ok ? "" : compiled.error;
}

const ORDER = record({ total: 99.5, items: [{ sku: "a", n: 1 }, { sku: "b", n: 2 }], note: null });

/** Expressions that match ORDER. Their negations do not. */
const MATCHING = [
  `record.source_id == "shop"`,
  `record.partition == 3`,
  `record.partition == 3u`,
  `3 == record.partition && record.partition != 4`,
  `record.partition + 1 == 4 && 10 - record.partition == 7`,
  `record.sequence_number == 18446744073709551615u`,
  `record.sequence_number > 18446744073709551614u`,
  `record.sequence_number % 2u == 1u`,
  `record.sequence_number % 2 == 1`,
  `record.sequence_number > 9007199254740993`,
  `record.type == "order.created" || false`,
  `record.type.startsWith("order.") && record.type.size() == 13`,
  `record.type.matches("^order\\\\.(created|paid)$")`,
  `record.type.matches("d.*d")`,
  `record.metadata["region"] == "eu-west"`,
  `record.metadata.region.matches(record.metadata.region)`,
  `"tier" in record.metadata && !("nope" in record.metadata)`,
  `has(record.metadata.tier) && !has(record.metadata.nope)`,
  `record.metadata.exists(k, record.metadata[k] == "gold")`,
  `record.key == b"\\x01\\x02" && size(record.key) == 2`,
  `record.json.total > 99 && record.json.total < 100.0`,
  `record.json.items.exists(i, i.sku == "b" && i.n >= 2)`,
  `record.json.items.all(i, i.n > 0) && record.json.items.exists_one(i, i.n == 2)`,
  `record.json.items.filter(i, i.n > 1).map(i, i.sku) == ["b"]`,
  `record.json.items.map(i, i.n > 1, i.sku).size() == 1`,
  `record.json.items.size() == 2 && record.json.items[1].sku == "b"`,
  `record.json.note == null && record.json != null`,
  `int(record.json.total) == 99 ? true : false`,
  `record.event_time > timestamp("2023-01-01T00:00:00Z")`,
  `record.event_time.getFullYear() == 2023`,
  `record.event_time - timestamp("2023-11-14T00:00:00Z") < duration("24h")`,
  `string(record.payload).contains("sku")`,
  `"a" + "b" + record.source_id == "abshop" && 1 + 2 - 3 == 0 && 2 * 6 / 3 % 3 == 1`,
  `!(record.type in ["a", "b"]) && record.type in ["order.created"]`,
  `cel.bind(t, record.type, t != "" && t == record.type)`,
  `{"a": [1, 2]}.a[1] == 2 && -record.json.total < 0.0`,
  `record.json.nope == 1 || record.partition == 3`,
];

Deno.test("expressions can use every field of a record", () => {
  for (const expression of MATCHING) {
    assert.equal(matches(expression, ORDER), true, expression);
    assert.equal(matches(`!(${expression})`, ORDER), false, expression);
  }
});

Deno.test("an expression that cannot be evaluated for a record throws an error with the reason", () => {
  const failing: Readonly<Record<string, RegExp>> = {
    "record.json.nope == 1":
      /^cannot evaluate record\.json\.nope == 1: the record has no "nope"; test .* with has\(\)$/,
    "!(record.json.nope == 1)": /the record has no "nope"/,
    [`record.metadata["nope"] == ""`]: /the record has no "nope"/,
    "1 / (record.partition - 3) == 1": /division by zero$/,
    "record.json.items[7].n == 1": /index out of bounds, index 7 >= size 2$/,
    "record.json.total + record.type == record.type":
      /no such overload: double \+ string; if a number is meant, .*parse/,
    "record.json.total": /^record\.json\.total must return true or false$/,
    "record.json": /must return true or false$/,
  };
  for (const [expression, expected] of Object.entries(failing)) {
    assertFails(expression, ORDER, expected);
  }
  const bare = record("no JSON", { eventTime: undefined });
  assert.equal(matches("record.json == null", bare), true);
  assertFails("record.json.total > 1", bare, /: the payload is not JSON$/);
  assertFails("record.event_time < timestamp(0)", bare, /: the record has no event time$/);
});

/** Compared with 4, 4.5 and an integer that a double would round. */
const NUMBERS: Readonly<Record<string, string>> = {
  "record.json.n % 2 == 0": "true false false",
  "record.json.n > 3": "true true true",
  "record.json.n == 9007199254740993": "false false true",
  "record.json.n + 1": "5 5.5 9007199254740994",
  "record.json.n + record.json.one": "5 5.5 9007199254740994",
  "record.partition - record.json.n": "-1 -1.5 -9007199254740990",
  "record.json.n * 1.5": "6.0 6.75 13510798882111489.5",
  "record.json.n / 2": "2 2.25 4503599627370496.5",
  "record.json.n * 1000000000000000":
    "4000000000000000 4500000000000000.0 9007199254740993000000000000000",
  "1.5 - record.partition": "-1.5 -1.5 -1.5",
};

Deno.test("numbers from JSON mix with all types of numbers, and keep their digits", () => {
  for (const [expression, expected] of Object.entries(NUMBERS)) {
    const compiled = compileJson(expression, BUDGET());
    assert.ok(compiled.ok, expression);
    const results = ["4", "4.5", "9007199254740993"].map((n) =>
      compiled.value(new EvaluationContext(record(`{"n": ${n}, "one": 1}`)))
    );
    assert.equal(results.join(" "), expected, expression);
  }
});

Deno.test("round() rounds decimal digits, half away from zero", () => {
  const cases = {
    "2.5": "3",
    "1.005, 2": "1.01",
    "-1.005, 2": "-1.01",
    "1e-9, 3": "0.000",
    "7, 2": "7",
  };
  for (const [args, expected] of Object.entries(cases)) {
    const compiled = compileJson(`round(${args})`, BUDGET());
    assert.ok(compiled.ok, args);
    assert.equal(compiled.value(new EvaluationContext(ORDER)), expected, args);
  }
  assertFails("round(1.5, 39) == 1.5", ORDER, /round\(\) takes 0 to 38 digits, got 39$/);
});

Deno.test("results become JSON", () => {
  const cases: Readonly<Record<string, string>> = {
    "record.json": `{"id":12345678901234567890,"items":[1.5,"ä",null,true]}`,
    "record.event_time": `"2023-11-14T22:13:20.000000005Z"`,
    "duration('90s')": `"90s"`,
    "record.key": `"AQI="`,
    "record.metadata": `{"region":"eu-west","tier":"gold"}`,
    "record.sequence_number": "18446744073709551615",
    "{'a': 1, 'b': [record.type, 2.5]}": `{"a":1,"b":["order.created",2.5]}`,
  };
  const given = record(`{"id": 12345678901234567890, "items": [1.5, "ä", null, true]}`);
  for (const [expression, expected] of Object.entries(cases)) {
    const compiled = compileJson(expression, BUDGET());
    assert.ok(compiled.ok, expression);
    assert.equal(compiled.value(new EvaluationContext(given)), expected, expression);
  }
  for (const expression of ["1.0 / 0.0", "record", "type(1)"]) {
    const compiled = compileJson(expression, BUDGET());
    assert.ok(compiled.ok, expression);
    assert.throws(
      () => compiled.value(new EvaluationContext(given)),
      /: the result is /,
      expression,
    );
  }
});

Deno.test("syntax and type errors are reported with their position", () => {
  const cases: Readonly<Record<string, RegExp>> = {
    "": /^is empty$/,
    "record.type ==": /^does not parse: .*\(at character 15\)$/,
    "record.type = 'a'": /^does not parse: .*\(at character 13\); compare with ==$/,
    "record.type == 'a' and true": /^does not parse: .*; write && for and, \|\| for or$/,
    "record.type == ' and = '.": /^does not parse: .*\(at character 26\)$/,
    "record.nope == 1": /No such key: nope \(at character 8\); record has .*\bjson\b/,
    "net == 1": /Unknown variable: net .*; for a field of the payload write record\.json\.net$/,
    "json.net == 1": /Unknown variable: json .*; did you mean record\.json\?$/,
    "record.type == 1": /^does not type-check: no such overload: string == int/,
    "record.type + 1 == 'a'": /^does not type-check/,
    "record.type.nope()": /^does not type-check/,
    "record.type && true": /^does not type-check/,
    "record.type": /^must return bool, returns string$/,
    "1 + 1": /^must return bool, returns int$/,
    "record.type.matches('(')": /^pattern "\(" does not compile: .*missing closing \)/,
    "record.event_time.getHours(1) == 1": /^does not type-check/,
    "record.json.Empfänger == 1":
      /; for a field with such a name write record\.json\["Empfänger"\]$/,
    "record.json.a.?First Name": /write record\.json\.a\[\?"First Name"\]$/,
    "record.json.a > 1 && record.json.2024.b": /write record\.json\["2024"\]$/,
    "record.json.first-name == 1": /Unknown variable: name .*write record\.json\["first-name"\]$/,
    "record.json.a and record.json.b": /write && for and/,
    "record.json.?a == 1": /; take its value with orValue\(\)$/,
    "size(1, ?record.json.?a) == 1": /^does not parse: Unexpected token: QUESTION/,
    "(1 ? 2 : null) == 2": /condition must be bool/,
    "(true ? nope : null) == 2": /Unknown variable: nope/,
    "has([nope].a)": /Unknown variable: nope/,
    "true && \ud800": /^does not parse/,
    "deep__(record.type) == 'a'": /^does not type-check/,
  };
  for (const [expression, expected] of Object.entries(cases)) {
    assert.match(errorOf(expression), expected, expression);
  }
});

Deno.test("the length, depth and size of expressions are limited", () => {
  const { expressionLength } = PIPELINE_LIMITS;
  const padded = (length: number) => "true".padEnd(length);
  assert.equal(errorOf(padded(expressionLength)), "");
  assert.match(errorOf(padded(expressionLength + 1)), /^is 4097 characters, the limit is 4096$/);
  const nested = (depth: number) => "(".repeat(depth) + "true" + ")".repeat(depth);
  assert.equal(errorOf(nested(10)), "");
  assert.match(errorOf(nested(2_000)), /maxDepth/);
  assert.match(errorOf("!".repeat(4_000) + "true"), /^does not parse/);
  assert.match(errorOf("[".repeat(2_000)), /^does not parse/);
  assert.equal(errorOf(Array(400).fill("true").join(" && ")), "");
  const sum = Array(180).fill("record.partition").join(" + ");
  assert.equal(errorOf(`${sum} == 540`), "");
  assert.equal(matches(`${sum} == 540u`, ORDER), true);
});

const LARGE = record({
  list: Array.from({ length: 100_000 }, (_, i) => i),
  objects: Array.from({ length: 5_000 }, () => ({})),
  keyed: Object.fromEntries(Array.from({ length: 50_000 }, (_, i) => [`k${i}`, i])),
  text: "a".repeat(2_000_000),
  digits: "1".repeat(20_000),
  patterns: Array.from({ length: 1_000 }, (_, i) => `(a{900}b{90}){1}${i}`),
});

const COST_LIMIT = /exceeds the cost limit for one record$/;

const ONES = `[${Array(200).fill(1).join(",")}]`;

/** Without a cost limit, each would take between seconds and years. */
const HOSTILE = [
  "record.json.list.all(x, record.json.list.all(y, record.json.list.all(z, x + y + z > -1.0)))",
  "record.json.list.map(x, record.json.list.map(y, record.json.list)).size() == 0",
  `${ONES}.all(a, ${ONES}.all(b, ${ONES}.all(c, ${ONES}.all(d, a + b + c + d > 0))))`,
  "record.json.list.exists(x, record.json.text.contains('b'))",
  "record.json.list.exists(x, record.json.keyed == {'k': x})",
  "record.json.list.exists(x, record.json.keyed.size() == 1)",
  "record.json.list.exists(x, x in record.json.list.map(y, y + 1.0))",
  "record.json.patterns.exists(p, 'x'.matches(p))",
  "record.json.text.matches('(a+)+b$')",
  "record.json.text.matches('(.*a){25}b')",
  "record.json.text.split('').map(c, c + c).join('').contains('b')",
  `[record.json.text]${".map(x, x + x)".repeat(12)}[0].contains('b')`,
  "duration(record.json.digits) == duration('1s')",
  "record.json.objects.exists(x, x.f || x.f || x.f || x.f || x.f || x.f)",
  "record.json.list.exists(x, 1 / 0 == 1)",
];

Deno.test("expensive expressions stop at the cost limit", () => {
  for (const expression of HOSTILE) {
    const compiled = compileExpression(expression, BUDGET());
    assert.ok(compiled.ok, expression);
    const context = new EvaluationContext(LARGE);
    assert.throws(() => compiled.value(context), EvaluationError, expression);
    const parsingSteps = LARGE.payload.length / 16;
    assert.ok(context.usedSteps <= PIPELINE_LIMITS.expressionSteps + parsingSteps, expression);
  }
});

Deno.test("an evaluation that reached its limit does not affect the next one", () => {
  const context = new EvaluationContext(LARGE);
  const hostile = compileExpression(HOSTILE[0] ?? "", BUDGET());
  const cheap = compileExpression(`!record.type.contains("nothing")`, BUDGET());
  assert.ok(hostile.ok && cheap.ok);
  assert.throws(() => hostile.value(context), COST_LIMIT);
  assert.equal(cheap.value(context), true);
});

Deno.test("expressions on one record share a cost limit", () => {
  const { expressionSteps, recordSteps } = PIPELINE_LIMITS;
  const context = new EvaluationContext(LARGE);
  const hostile = compileExpression(HOSTILE[0] ?? "", BUDGET());
  const cheap = compileExpression(`!record.type.contains("nothing")`, BUDGET());
  assert.ok(hostile.ok && cheap.ok);
  for (let i = 0; i < Math.ceil(recordSteps / expressionSteps); i++) {
    assert.throws(() => hostile.value(context), COST_LIMIT);
  }
  assert.equal(context.usedSteps, recordSteps);
  assert.throws(() => cheap.value(context), COST_LIMIT);
  assert.equal(cheap.value(new EvaluationContext(LARGE)), true);
});

Deno.test("the cost limit of a comprehension is exact", () => {
  const { expressionSteps, stepsPerNode } = PIPELINE_LIMITS;
  // Three nodes per item: the variable, the condition and the step.
  const maxItems = Math.floor((expressionSteps - 100) / (3 * stepsPerNode));
  const list = (length: number) => record(Array.from({ length }, () => 0));
  assert.equal(matches("record.json.all(x, true)", list(maxItems)), true);
  assertFails("record.json.all(x, true)", list(maxItems + 10), COST_LIMIT);
});

Deno.test("deeply nested payloads do not overflow the stack", () => {
  const deep = record("[".repeat(200_000) + "]".repeat(200_000));
  assertFails("record.json == record.json", deep, /nested too deeply$/);
  assertFails("toJson(record.json) == ''", deep, /nested too deeply$/);
  assertFails("record.json[0][0] == [1]", deep, /nested too deeply$/);
  assert.equal(matches("record.partition == 3", deep), true);
});

Deno.test("keys such as __proto__ and constructor are ordinary data", () => {
  const payload = record(`{"__proto__": 1, "constructor": 2, "toString": 3}`);
  assert.equal(matches(`record.json["__proto__"] == 1`, payload), true);
  assert.equal(matches(`record.json.constructor == 2`, payload), true);
  assert.equal(matches(`has(record.json.hasOwnProperty)`, payload), false);
  assertFails(`record.metadata["constructor"] == "x"`, payload, /has no "constructor"/);
});

Deno.test("metadata need not be of the class Map", () => {
  const entries = new Map([["table", "orders"]]);
  const metadata = { [Symbol.iterator]: () => entries.entries() } as ReadonlyMap<string, string>;
  assert.ok(matches('record.metadata.table == "orders"', record({}, { metadata })));
});
