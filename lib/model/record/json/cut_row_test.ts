import assert from "node:assert/strict";
import { finish, seededRng, STEP_LIMITS } from "../../../base/mod.ts";
import { cutRow, cutValidRow } from "./cut_row.ts";
import { isJson } from "./find_error.ts";
import { JsonObject } from "./json_object.ts";
import { membersOf } from "./scan.ts";

const SAMPLES = [
  String.raw`{"id":12345678901234567890,"a":-1.50e+3,"s":"é\u00e9😀\"\\","n":null}`,
  String.raw`{"id": 0, "a": [true, false, {"b": []}], "\u0061": {}, "q\"": "}, \"x\": ["}`,
  '\n{\n\t"id" : 1 ,\r\n  "a": {\n "b": [ [ ], { } ]\n }\n} ',
  '{"a":{"b":[{"c":[[{"d":0.1,"e":[1,"x"]}]]}]},"":1}',
  "{}",
];
const NOISE = ["", ...'{}[]",:\\ \n\t\x01\u00a0eEu.+-01', "tru", "null", '"a":1', "NaN"];

Deno.test("the scanner accepts exactly the objects that JSON.parse reads, and keeps their text", () => {
  const rng = seededRng(Number(Deno.env.get("PROPERTY_SEED") ?? 1));
  const below = (limit: number) => Math.floor(rng.next() * limit);
  const spacings = new Set<string>();
  let validCount = 0;
  for (let i = 0; i < 20_000; i++) {
    let text = SAMPLES[i % SAMPLES.length]!;
    for (let count = 1 + below(2); count > 0; count--) {
      const at = below(text.length + 1);
      text = text.slice(0, at) + NOISE[below(NOISE.length)] + text.slice(at + below(3));
    }
    const row = cutValidRow(text);
    assert.equal(row !== undefined, isJson(text) && text.trim().startsWith("{"), text);
    assert.equal(JsonObject.parse(text)?.isChecked ?? false, row !== undefined, text);
    if (row === undefined) continue;
    validCount++;
    spacings.add(row.spacing);
    const { names, prefixes } = row.layout;
    const fields = prefixes.map((it, i) => ({
      text: it + row.values[i],
      key: names[i],
      valueAt: it.length,
    }));
    assert.deepEqual(fields, membersOf(text), text);
    const { layout } = JsonObject.parse(text)!;
    if (layout === undefined) continue;
    assert.deepEqual(JsonObject.ofFit({ layout, isCompact: false }, text).values, row.values, text);
  }
  assert.ok(validCount > 2_000 && spacings.size === 3, `${validCount}`);
});

Deno.test("values that are invalid within, or very deep, are edited around but not trusted", () => {
  const deep = "[".repeat(20_000) + "]".repeat(20_000);
  for (const value of ['{"x":NaN}', '"a\tb"', deep]) {
    const object = JsonObject.parse(`{"a":${value},"b":1}`)!;
    object.edit("b", () => undefined);
    assert.equal(`${object}`, `{"a":${value}}`);
    assert.deepEqual([object.isChecked, object.layout], [false, undefined]);
  }
});

Deno.test("a wide object is checked field by field, so that no expression parses all of it", () => {
  const fields = Array.from({ length: 10_000 }, (_, i) => `"k${i}":[${i}]`).join();
  const checks = ['"a":1', '"a":[1,]', '"\t":1']
    .map((last) => finish(JsonObject.parseYielding(`{${fields},${last}}`))?.isChecked);
  assert.deepEqual(checks, [true, false, false]);
});

Deno.test("the longest checked values do not overflow the stack of a pattern", () => {
  const count = STEP_LIMITS.unpausedChars / 2 - 20;
  for (const value of [`[[[${"1,".repeat(count)}1]]]`, `"${"\\n".repeat(count)}"`]) {
    assert.deepEqual(cutValidRow(`{"a":${value}}`)?.values, [value]);
  }
});

Deno.test("names that never repeat add few layouts, which are dropped, and frequent ones stay shared", () => {
  const frequent = ['{"id":1,"a":2}', '{"id":1}', '{"b":2,"id":1}'];
  const layouts = new Set();
  let addedCount = 0;
  let missCount = 0;
  for (let i = 0; i < 300_000; i++) {
    if (cutRow(`{"id":1,"key ${i}":2}`)!.layout.isShared) addedCount++;
    if (i % 5 > 0) continue;
    const { layout } = cutRow(frequent[i % frequent.length]!)!;
    if (layout.isShared) layouts.add(layout);
    else missCount++;
  }
  assert.ok(addedCount < 15_000, `${addedCount}`);
  assert.ok(missCount < 3_000, `${missCount}`);
  // Each new tree has new layouts for the same names.
  assert.ok(layouts.size > frequent.length && layouts.size <= 3 * frequent.length);
});
