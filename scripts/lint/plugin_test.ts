import assert from "node:assert/strict";
import { createPlugin } from "./plugin.ts";

const rulesOf = (source: string, allowances = {}) =>
  Deno.lint.runPlugin(createPlugin(allowances), "a.ts", source).map(({ id }) => id);

Deno.test("the two ways of packing lines are refused", () => {
  assert.deepEqual(rulesOf("const a = { ...{ b, c }, d };"), ["conveyor/no-spread-literal"]);
  for (const source of ["const [a, b] = [x, y];", "let [a, b] = [0, 1] as const;"]) {
    assert.deepEqual(rulesOf(source), ["conveyor/no-paired-declaration"], source);
  }
});

Deno.test("a conditional field, a swap and the items of a list are allowed", () => {
  const source = `const a = { ...(b && { b }), ...c };
    [d, e] = [e, d];
    const [first] = [...set];
    const [f, g] = pair;`;
  assert.deepEqual(rulesOf(source), []);
});

Deno.test("an older file keeps what it has, and gets no more", () => {
  const allowances = { "no-paired-declaration": { "a.ts": 1 } };
  assert.deepEqual(rulesOf("const [a, b] = [1, 2];", allowances), []);
  assert.equal(rulesOf("const [a, b] = [1, 2]; const [c, d] = [3, 4];", allowances).length, 2);
});

Deno.test("a property must be awaited or returned", () => {
  for (const call of ["fc.assert(a);", "assertProperty(a);"]) {
    assert.deepEqual(rulesOf(call), ["conveyor/await-property"], call);
    assert.deepEqual(rulesOf(`await ${call} const b = () => ${call}`), [], call);
  }
});

Deno.test("zod must be imported as a namespace", () => {
  assert.deepEqual(rulesOf('import { z } from "zod";'), ["conveyor/zod-namespace"]);
  assert.deepEqual(rulesOf('import * as z from "zod"; import { z as y } from "./z.ts";'), []);
});
