import assert from "node:assert/strict";
import { openStep } from "../engine/catalog/open_step.ts";
import { call, record, testContext } from "../steps/fixtures_test.ts";
import { SET } from "./set.ts";

const DEEP = '.transformKeys(k, k.replace(".", "_"))';
const FLAT = '.transformMapEntry(k, v, {k.replace(".", "_"): v})';

async function evaluate(expression: string, payload: string): Promise<string> {
  return (await call(openStep(SET, { ".": expression }, testContext()), [record(payload)])).join();
}

Deno.test("merged and renamed maps keep their digits and any name", async () => {
  const fields = '"n":1.10,"x":0.12345678901234567890123,"__proto__":{"id":12345678901234567891}';
  const payload = `{"a":{"n":0,"k.8":[{"b.c":1E+3}]},"b":{${fields}}}`;
  assert.equal(
    await evaluate(`{"n": 1}.merge(record.json.b).merge({"a.a": record.json.a})${DEEP}`, payload),
    `{${fields},"a_a":{"n":0,"k_8":[{"b_c":1E+3}]}}`,
  );
  assert.equal(
    await evaluate(`record.json${FLAT}`, '{"a.b":{"c.d":1},"__proto__":12345678901234567891}'),
    '{"a_b":{"c.d":1},"__proto__":12345678901234567891}',
  );
  assert.equal(await evaluate("record.json.merge({1: 2})", '{"1":1}'), '{"1":2}');
  assert.equal(await evaluate(`record.json.merge({})${DEEP}.a_b + 1`, '{"a.b":1}'), "2");
});

Deno.test("keys that collide, and operands of other types, are errors", async () => {
  for (const rename of [DEEP, FLAT]) {
    const result = await evaluate(`record.json${rename}`, '{"a.b":1,"a_b":2}');
    assert.match(result, /two values get the key "a_b"/);
  }
  assert.match(await evaluate("record.json.merge(record.json.a)", '{"a":1}'), /merge\(double\)/);
  assert.match(await evaluate("record.json.transformKeys(k, [k])", '{"a":1}'), /a key must be/);
  assert.match(await evaluate("record.json.transformMapEntry(k, v, v)", '{"a":1}'), /needs a map/);
});

Deno.test("the functions of maps have a cost", async () => {
  for (const method of [DEEP, FLAT, ".merge({})"]) {
    const wide = Object.fromEntries(Array.from({ length: 2_000 }, (_, i) => [`k${i}`, i]));
    const result = await evaluate(`record.json.map(x, record.json${method})`, JSON.stringify(wide));
    assert.match(result, /cost limit/);
  }
});

Deno.test("the keys beside a long list can be renamed", async () => {
  const list = JSON.stringify(Array(50_000).fill(1));
  assert.equal(await evaluate(`record.json${DEEP}`, `{"a.b":${list}}`), `{"a_b":${list}}`);
});
