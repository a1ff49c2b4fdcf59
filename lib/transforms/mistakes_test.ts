import assert from "node:assert/strict";
import { systemClock } from "../base/system.ts";
import { call, record, testContext, transform } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { checkOptions, validateOptions } from "../steps/options/parse_options.ts";
import { StageNotices } from "../steps/stage_notices.ts";
import type { TransformKind } from "../steps/step.ts";
import { FILTER } from "./filter.ts";
import { KEEP } from "./keep.ts";
import { MASK } from "./mask.ts";
import { PARSE } from "./parse.ts";
import { REMOVE } from "./remove.ts";
import { RENAME } from "./rename.ts";
import { SET } from "./set.ts";
import { SPLIT } from "./split.ts";

/** The steps that name a field which has to exist. */
function stepsOn(path: string): [TransformKind, unknown][] {
  return [
    [MASK, [path]],
    [REMOVE, [path]],
    [RENAME, { [path]: "new" }],
    [PARSE, { [path]: "number" }],
    [SPLIT, path],
  ];
}

function findings(kind: TransformKind, options: unknown): string {
  assert.deepEqual(validateOptions(kind, options), []);
  return checkOptions(kind, options).map(({ message }) => message).join("\n");
}

/** Returns a function that sends a payload and returns the warnings. */
function watch(kind: TransformKind, options: unknown): (payload: unknown) => Promise<string> {
  const status = new StageNotices(systemClock);
  const step = openStep(kind, options, testContext({ status }));
  return async (payload) => {
    await call(step, [record(payload)]);
    return status.warnings.join("\n");
  };
}

Deno.test("set warns of items of a YAML list or map that look like expressions", () => {
  const warningOf = (value: unknown) => findings(SET, { o: JSON.stringify(value) });
  assert.match(
    warningOf({ a: "record.json.id", b: ["it's", 1, "uuid()"] }),
    /^record.json.id stays text: .* '\{"a": record.json.id, "b": \["it''s", 1, uuid\(\)\]\}'$/,
  );
  assert.match(warningOf(["${record.type}", '"DE"']), /'\[record.type, "DE"\]'$/);
  assert.equal(warningOf(["record", "a record.", "Smith (Ltd)", "f(x)", "1", null]), "");
  assert.equal(warningOf("record.json.id"), "");
});

Deno.test("a path in another notation is refused with the right one", async () => {
  const paths = [
    "record.json.c.mail",
    "$.c.mail",
    "c[0].mail",
    ".c[].mail",
    "/c/0/mail",
    "c.*.mail",
    'c["mail"]',
  ];
  for (const path of paths) {
    for (const [kind, options] of [...stepsOn(path), [SET, { [path]: 1 }] as const]) {
      assert.match(findings(kind, options), /is not a path; write c\.mail,/);
    }
  }
  assert.equal(findings(MASK, ["Price [EUR]", "record.id", "$id", "km/h", "\\tags[0]"]), "");
  assert.deepEqual(
    await transform(MASK, ["\\tags[0]", "a.b.c"], { "tags[0]": 1, "a.b": { c: 1 } }),
    [
      '{"tags[0]":"*","a.b":{"c":"*"}}',
    ],
  );
});

Deno.test("a field that was in no record is a warning until it is seen", async () => {
  for (const [kind, options] of stepsOn("email")) {
    const send = watch(kind, options);
    assert.equal(await send({ id: 1 }), "the field email was in no record so far; check its name");
    assert.match(await send({ emaix: null }), /so far; did you mean emaix\?$/);
    assert.equal(await send({ email: "a" }), "");
    assert.equal(await send({ id: 1 }), "");
  }
  assert.match(
    await watch(PARSE, { mail: "number" })({ users: [{ mail: 1 }] }),
    /mean users\.mail\?$/,
  );
  assert.match(
    await watch(PARSE, { "a.phnoe": "number" })({ a: { phone: 1 } }),
    /mean a\.phone\?$/,
  );
});

Deno.test("text that would be calculated is refused", () => {
  for (const text of ["2026-03-01", "555-0100", "01/03/2026", "01234"]) {
    assert.ok(findings(SET, { a: text }).includes(`for the text ${text} write '"${text}"'`));
  }
  assert.match(findings(SPLIT, { field: "a", set: { b: "2026-03" } }), /is a subtraction/);
  assert.match(findings(FILTER, "record.json.day == 2026-03-01"), /write "2026-03-01"/);
  for (const fine of ['"2026-03-01"', "555 - 100", "60*60", "-5", "0", "0.5", "record.json.a-1"]) {
    assert.equal(findings(SET, { a: fine }), "");
  }
});

Deno.test("a number in text is not silently different from that number", async () => {
  const row = { qty: "5", n: 5, name: "n/a", ok: "true" };
  const conditions = [
    "J.qty == 5",
    "5.0 != J.qty",
    "J.qty == J.n",
    "J.n == '5'",
    "J.qty in [4, 5]",
    "J.qty > 4",
    "J.ok == true",
  ];
  const filter = (where: string) => transform(FILTER, where.replaceAll("J", "record.json"), row);
  for (const where of conditions) assert.match((await filter(where)).join(), /^cannot .*`parse: /);
  for (
    const where of [
      "J.qty == '5'",
      "J.name != 5",
      "J.n != 'n/a'",
      "J.qty in [5, '5']",
      "J.qty != null",
    ]
  ) {
    assert.deepEqual(await filter(where), [JSON.stringify(row)]);
  }
  const numbers = { a: "10", b: "2" };
  const sum = "record.json.a + record.json.b";
  assert.match(await watch(SET, { sum })(numbers), /numbers as text; .*parse/);
  assert.match(await watch(FILTER, "record.json.a > record.json.b")(numbers), /numbers as text/);
  assert.equal(await watch(SET, { sum })({ a: "x", b: "2" }), "");
  assert.equal(await watch(SET, { sum: "string(record.json.a) + record.json.b" })(numbers), "");
});

Deno.test("a payload that is too deep or has an invalid string costs its record only", async () => {
  const nested = "[".repeat(100_000) + "]".repeat(100_000);
  const expressions = [[SET, { a: "dyn(record.json.x)" }], [
    FILTER,
    "record.json.x == record.json.x",
  ]] as const;
  for (const [kind, options] of [...stepsOn("x.y"), ...expressions]) {
    for (const payload of [`{"x":${nested}}`, `{"n":12345678901234567890,"x":${nested}}`]) {
      assert.match((await transform(kind, options, payload)).join(), /nested too deeply/);
    }
  }
  assert.deepEqual(await transform(MASK, ["a"], '{"a":"\\x"}', '{"\\x":1}', { a: 1 }), [
    "invalid JSON: a string has a control character or a wrong escape",
    "the payload is not a JSON object",
    '{"a":"*"}',
  ]);
});

Deno.test("tombstones and Avro are called by their names", async () => {
  for (const [kind, options] of [[FILTER, "record.json.a == 1"], [MASK, ["a"]]] as const) {
    const [empty = "", avro = ""] = await transform(kind, options, "", "\0\0\0\0\x07\x02a");
    assert.match(empty, /is empty, .*`filter: size\(record.payload\) > 0`/);
    assert.match(avro, /seems to be Avro .*\(schema 7\)/);
  }
  assert.deepEqual(await transform(FILTER, "size(record.payload) > 0", "", "1"), ["done", "1"]);
});

Deno.test("keep refuses a record whose field it would drop for a typo", async () => {
  const run = (fields: string[], ...payloads: object[]) =>
    call(openStep(KEEP, { fields }, testContext()), payloads.map((it) => record(it)));
  const [refused, other] = await run(["id", "ammount"], { id: 1, amount: 2 }, { id: 2 });
  assert.match(JSON.stringify(refused), /ammount was in no record so far, and this one has amount/);
  assert.doesNotMatch(JSON.stringify(other), /no record/);
  for (const fields of [["amount", "amounts"], ["line2"]]) {
    assert.doesNotMatch(JSON.stringify(await run(fields, { amount: 1, line1: 2 })), /no record/);
  }
});
