import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { NO_BYTES } from "../base/mod.ts";
import {
  type FieldType,
  NESTED_TIMES,
  NO_SHAPE,
  NULL_ROWS,
  ReadBatch,
  RecordList,
  type Shape,
  StepRecord,
  toSourceBatch,
} from "../model/record/mod.ts";
import { parseType, typeName } from "../model/values/mod.ts";
import { type FieldTypes, testContext, typedRecord } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { findStep } from "../engine/catalog/steps.ts";

const SHAPE: Shape = {
  fields: [
    { name: "id", type: { kind: "integer", bits: 64, isSigned: true }, isNullable: false },
    { name: "at", type: { kind: "date" }, isNullable: true },
    { name: "tags", type: { kind: "list", items: { kind: "json" } }, isNullable: true },
  ],
  key: ["id"],
};

type NamedStep = [name: string, options: unknown];

async function recordAfter(input: { payload: Uint8Array; shape: Shape }, ...steps: NamedStep[]) {
  const batch = toSourceBatch([{ sequence: 1n, position: NO_BYTES, ...input }]);
  let record = new StepRecord(new ReadBatch(batch, { sourceId: "s", partition: 0, wallMs: 0 }));
  for (const [name, options] of steps) {
    const step = openStep(findStep("transform", name)!, options, testContext());
    const [result] = await step.call(RecordList.of([record]), new AbortController().signal);
    assert(result?.kind === "outputs");
    record = result.records[0]!;
  }
  return record;
}

async function shapeAfter(...steps: NamedStep[]) {
  const payload = Buffer.from('{"id":1,"at":"2026-03-01","tags":[{"a":1}]}');
  const { shape } = await recordAfter({ payload, shape: SHAPE }, ...steps);
  return shape && `${shape.fields.map((it) => `${it.name}:${it.type.kind}`)} (${shape.key})`;
}

Deno.test("a record keeps the types of the fields that transforms leave alone", async () => {
  assert.equal(await shapeAfter(["filter", "true"]), "id:integer,at:date,tags:list (id)");
  assert.equal(
    await shapeAfter(["rename", { id: "n" }], ["set", { at: "1", x: "2" }]),
    "n:integer,tags:list (n)",
  );
  assert.equal(await shapeAfter(["mask", ["id", "tags.a"]]), "at:date,tags:json ()");
  assert.equal(
    await shapeAfter(["keep", ["id", "at"]], ["remove", ["at"]], ["flatten", {}]),
    "id:integer (id)",
  );
  assert.equal(await shapeAfter(["set", { ".": "{}" }]), undefined);
  assert.equal(await shapeAfter(["split", "tags"]), undefined);
});

/** The payloads of the results, and the types of the first. */
async function apply(name: string, options: unknown, payload: string, types?: FieldTypes) {
  const step = openStep(findStep("transform", name)!, options, testContext());
  const [result] = await step.call(
    RecordList.of([typedRecord(payload, types)]),
    new AbortController().signal,
  );
  assert(result?.kind === "outputs", JSON.stringify(result));
  const fields = result.records[0]?.shape?.fields ?? [];
  return [
    result.records.map(({ text }) => text).join(" "),
    `${fields.map((it) => `${it.name}:${typeName(it.type)}`)}`,
  ];
}

Deno.test("parse declares the types of what it has made", async () => {
  const formats = { d: "date", t: { timestamp: "%d.%m.%Y" }, n: "number", b: "boolean", j: "json" };
  const [, all] = await apply(
    "parse",
    formats,
    '{"d":"","t":"04.03.2026","n":"1","b":"y","j":"1"}',
  );
  assert.equal(all, "d:date,t:timestamp(6),n:decimal,b:boolean");
  assert.deepEqual(await apply("parse", formats, '{"d":"2026-03-01","b":1}'), [
    '{"d":"2026-03-01","b":1}',
    "d:date",
  ]);
});

Deno.test("a copy keeps its digits and its type", async () => {
  const n = "12345678901234567.80";
  const payload = `{"a":${n},"o":{"p": ${n}, "s":"x y"},"l":[{"q":${n}}],"z":null}`;
  const object = (name: string): FieldType => ({
    kind: "object",
    fields: [{ name, type: parseType("decimal(19,2)")!, isNullable: true }],
  });
  const types = {
    a: "decimal(19,2)",
    o: object("p"),
    l: { kind: "list", items: object("q") },
  } as const;
  const copies = {
    "record.json.a": n,
    'record.json["o"].p': n,
    "record.json.l[0].q": n,
    "record.json.?a": n,
    "record.json.?x.orValue(1.50)": "1.50",
    "record.json.?a.orValue(0)": n,
    "record.json.o": `{"p":${n},"s":"x y"}`,
    "[record.json.a, record.json.z]": `[${n},null]`,
    '{"k": record.json.a, ?"x": record.json.?x}': `{"k":${n}}`,
    "record.json.z == null ? record.json.a : 0": n,
    "record.json.a * 1": n,
  };
  for (const [expression, expected] of Object.entries(copies)) {
    assert.equal((await apply("set", { ".": expression }, payload))[0], expected, expression);
  }
  const [, fields] = await apply(
    "set",
    { b: "record.json.o.p", c: "record.json.a + 1" },
    payload,
    types,
  );
  assert.equal(fields, "a:decimal(19,2),o:object,l:object[],b:decimal(19,2)");
  assert.deepEqual(await apply("set", { ".": '{"b": record.json.a}' }, payload, types), [
    `{"b":${n}}`,
    "b:decimal(19,2)",
  ]);
  assert.deepEqual(
    await apply("split", { field: "l", set: { b: "record.json.a" } }, payload, types),
    [
      `{"q":${n},"b":${n}}`,
      "q:decimal(19,2),b:decimal(19,2)",
    ],
  );
});

Deno.test("flatten keeps a null object that set has copied as one field", async () => {
  const city = { name: "city", type: { kind: "string" }, isNullable: true } as const;
  const home = {
    name: "home",
    type: { kind: "object", fields: [city] },
    isNullable: true,
  } as const;
  const record = await recordAfter(
    { payload: Buffer.from('{"home":null}'), shape: { fields: [home], key: [] } },
    ["set", { address: "record.json.home" }],
    ["flatten", {}],
  );
  assert.equal(record.text, '{"home":null,"address":null}');
});

Deno.test("a miss in a lookup file is flattened to nulls after a rename or copy", async () => {
  const shape: Shape = { ...NO_SHAPE, [NULL_ROWS]: new Map([["c", '{"n":null}']]) };
  const cases: [NamedStep, string][] = [
    [["rename", { c: "d" }], '{"d_n":null}'],
    [["set", { d: "record.json.c" }], '{"c_n":null,"d_n":null}'],
    [["set", { "d.e": "record.json.c" }], '{"c_n":null,"d_e_n":null}'],
    [["set", { ".": '{"d": record.json.c}' }], '{"d_n":null}'],
  ];
  for (const [step, expected] of cases) {
    const input = { payload: Buffer.from('{"c":null}'), shape };
    assert.equal((await recordAfter(input, step, ["flatten", {}])).text, expected);
  }
});

Deno.test("a nested time that parse has made is known after a rename", async () => {
  const input = { payload: Buffer.from('{"a":{"at":"2026-03-01"}}'), shape: NO_SHAPE };
  const { shape } = await recordAfter(input, ["parse", { "a.at": "date" }], ["rename", { a: "b" }]);
  assert.equal(shape?.[NESTED_TIMES]?.get("b.at"), "date");
});
