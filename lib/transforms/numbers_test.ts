import assert from "node:assert/strict";
import {
  QUOTIENTS,
  RecordList,
  splitAnnotation,
  type StepRecord,
  withShape,
} from "../model/record/mod.ts";
import { type FieldTypes, record, testContext, typedRecord } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { findStep } from "../engine/catalog/steps.ts";
import { compareKeys, toKey } from "./lookup/lookup_key.ts";

type NamedStep = readonly [name: string, options: unknown];

/** Returns the first output, or the error. `$.` is short for `record.json.`. */
async function run(input: StepRecord, steps: readonly NamedStep[]): Promise<StepRecord | string> {
  let last = input;
  for (const [name, written] of steps) {
    const options = JSON.parse(JSON.stringify(written).replaceAll("$.", "record.json."));
    const step = openStep(findStep("transform", name)!, options, testContext());
    const [result] = await step.call(RecordList.of([last]), new AbortController().signal);
    if (result?.kind !== "outputs") return result?.kind === "failed" ? result.error : "dropped";
    last = result.records[0]!;
  }
  return last;
}

async function textAfter(input: StepRecord, ...steps: NamedStep[]): Promise<string> {
  const output = await run(input, steps);
  return typeof output === "string" ? output : output.text;
}

const ORDER = '{"a":1,"b":3,"f":0.1,"o":{"x":1},"items":[{"n":2}]}';

async function quotientsAfter(steps: readonly NamedStep[], types?: FieldTypes): Promise<string> {
  const output = await run(types ? typedRecord(ORDER, types) : record(ORDER), steps);
  assert.ok(typeof output !== "string", String(output));
  const stored = splitAnnotation(withShape(output.bytes, output.shape)).shape;
  assert.deepEqual(stored?.[QUOTIENTS], output.shape?.[QUOTIENTS]);
  return [...output.shape?.[QUOTIENTS]?.keys() ?? []].sort().join();
}

Deno.test("set notes the quotients and doubles of a result", async () => {
  const cases: Readonly<Record<string, string>> = {
    "$.a / $.b": "r",
    "$.items.map(i, i.n).sum() / size($.items) + 1": "r",
    "cel.bind(q, $.a / $.b, -q)": "r",
    "double($.a)": "r",
    "math.sqrt($.b)": "r",
    '{"id": $.a, "q": $.a / $.b}': "r.q",
    '$.items.map(i, i.merge({"half": i.n / 2}))': "r.half",
    "$.a * $.b": "",
    "$.a / $.b > 1 ? $.a : $.b": "",
    "int($.a) / 3 + 1": "r",
    "int($.a / 3) + size($.items)": "",
    "string($.a / $.b)": "",
  };
  for (const [r, expected] of Object.entries(cases)) {
    assert.equal(await quotientsAfter([["set", { r }]]), expected, r);
  }
  const fromFloat = ["set", { r: "$.f * 2", s: "$.a * 2" }] as const;
  assert.equal(await quotientsAfter([fromFloat], { f: "double", a: "int32" }), "r");
  const plain = await run(record(ORDER), [["set", { r: "$.a * $.b" }]]);
  assert.equal(typeof plain !== "string" && plain.shape, undefined);
});

Deno.test("the note of a quotient follows its field", async () => {
  const divide: NamedStep = ["set", {
    r: "$.a / $.b",
    "o.q": "$.a / $.b",
    items: '$.items.map(i, {"n": i.n, "half": i.n / 2})',
  }];
  const cases: readonly (readonly [NamedStep[], string])[] = [
    [[["filter", "true"], ["mask", ["a"]], ["parse", { b: "number" }]], "items.half,o.q,r"],
    [[["set", { s: "$.r * 100", t: "$.o", u: "$.o.x + 1" }]], "items.half,o.q,r,s,t.q"],
    [[["set", { r: "1", o: "2" }]], "items.half"],
    [[["set", { ".": '{"v": $.?r.orValue(0), "a": $.a}' }]], "v"],
    [[["rename", { r: "s", o: "p" }], ["rename", { a: "r" }]], "items.half,p.q,s"],
    [[["remove", ["r"]], ["keep", ["a", "o"]]], "o.q"],
    [[["flatten", {}], ["keep", ["o_x", "o_q", "r"]]], "o_q,r"],
    [[["split", { field: "items", set: { s: "$.r", t: "$.a / 7" } }]], "half,s,t"],
    [
      [["set", { ".": '{"m": $.o.transformMap(k, v, v / 3), "m_id": 1}' }], ["flatten", {}]],
      "m,m_q,m_x",
    ],
  ];
  for (const [steps, expected] of cases) {
    assert.equal(await quotientsAfter([divide, ...steps]), expected, JSON.stringify(steps));
  }
});

Deno.test("a field that is typed as a float is a double", async () => {
  const types = { f: "double", nan: "float", inf: "double", list: "double[]", d: "decimal(3,2)" };
  const payload = '{"f":1.10,"nan":"NaN","inf":"-Infinity","list":[0.1,0.2],"d":1.10}';
  const cases: Readonly<Record<string, string>> = {
    "[$.f * 3, $.d * 3]": "[3.3000000000000003,3.30]",
    "[$.list.sum(), $.f * 3]": "[0.30000000000000004,3.3000000000000003]",
    '[math.isNaN($.nan), $.inf < 0, $.nan == "NaN", string($.inf)]': '[true,true,true,"-Infinity"]',
    "record.json": payload,
  };
  for (const [expression, expected] of Object.entries(cases)) {
    const text = await textAfter(typedRecord(payload, types), ["set", { ".": expression }]);
    assert.equal(text, expected, expression);
  }
});

Deno.test("lookup compares numbers with all their digits", () => {
  const compare = (a: string, b: string): string => compareKeys(toKey([a])!, toKey([b])!);
  assert.equal(compare("12345678901234567.88", "12345678901234567.89"), "different");
  assert.equal(compare("0.1", '"0.10000000000000000001"'), "different");
  assert.equal(compare("12345678901234567.80", '"12345678901234567.8"'), "exact");
  assert.equal(compare("1e23", "100000000000000000000000"), "exact");
});

Deno.test("parse reads times since 1970 in every unit", async () => {
  const cases: readonly (readonly [json: string, pattern: string, expected: string])[] = [
    ['"1767323045123456789"', "", "2026-01-02T03:04:05.123456789Z"],
    ["1767323045123456789", "", "2026-01-02T03:04:05.123456789Z"],
    ["1767323045123456", "", "2026-01-02T03:04:05.123456Z"],
    ["999999999123456", "", "2001-09-09T01:46:39.123456Z"],
    ["-1000000000250", "", "1938-04-24T22:13:19.750Z"],
    ['"1767323045123456789"', "%s%N", "2026-01-02T03:04:05.123456789Z"],
    ["1767323045000456", "%s%f", "2026-01-02T03:04:05.000456Z"],
    ['"1767323045123"', "%s%L", "2026-01-02T03:04:05.123Z"],
    ["1767323045123.456", "%Q.%f", "2026-01-02T03:04:05.123456Z"],
    ["5", "%s%L", "1970-01-01T00:00:00.005Z"],
    ["-1250", "%s%L", "1969-12-31T23:59:58.750Z"],
    ["-0.25", "%s.%N", "1969-12-31T23:59:59.750Z"],
    ["-1", "%s%N", "1969-12-31T23:59:59.999999999Z"],
    ['"2026-01-02 03:04:05.1234567891"', "", "2026-01-02T03:04:05.1234567891Z"],
    ["1767323045123", "%s", "is not a timestamp like %s"],
    ["1767323045123456", "%s%L", "is not a timestamp like %s%L"],
    ["260301100000123", "", "name its format"],
    ["20260301100000123", "", "name its format"],
  ];
  for (const [json, timestamp, expected] of cases) {
    const t = timestamp === "" ? "timestamp" : { timestamp };
    const text = await textAfter(record(`{"t":${json}}`), ["parse", { t }]);
    assert.ok(text.includes(expected), `${json} as ${timestamp}: ${text}`);
  }
});
