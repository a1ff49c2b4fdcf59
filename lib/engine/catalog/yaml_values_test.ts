import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { MANIFEST_STEPS } from "./mod.ts";

function load(sink: string, steps: string): ReturnType<typeof loadManifests> {
  const content = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec: { source: { generate: {} }, steps: [${steps}], sink: { ${sink} } }`;
  return loadManifests([{ name: "p.yaml", content }], MANIFEST_STEPS);
}

/** Returns the errors and warnings of a pipeline. */
function check(sink: string, steps: string = ""): string {
  const { errors, pipelines } = load(sink, steps);
  return [...errors, ...pipelines[0]?.warnings ?? []].map((it) => it.message).join("\n");
}

Deno.test("a number in place of an expression keeps its digits", () => {
  const stored = (step: string): string | undefined =>
    load("stdout: {}", step).pipelines[0]?.spec.stages[1]?.config.values().toArray().at(-1);
  for (const text of ["1.10", "12345678901234567.89", "123456789012345678901234567890", "1e400"]) {
    assert.equal(stored(`{ set: { a: ${text} } }`), text);
    assert.equal(stored(`{ set: { a: [1, { b: ${text} }] } }`), `[1,{"b":${text}}]`);
    assert.equal(stored(`{ split: { field: l, set: { a: ${text} } } }`), `{"a":"${text}"}`);
  }
  assert.equal(stored("{ set: { a: [+1., .50, 0x1F] } }"), "[1,0.50,31]");
  assert.match(check("stdout: {}", "{ set: { a: .inf } }"), /cannot represent exactly/);
  assert.match(check("file: 12345678901234567890"), /cannot represent exactly/);
});

Deno.test("a number with a leading zero in place of an expression is an error", () => {
  const errors = (value: string): string[] =>
    load("stdout: {}", `{ set: { zip: ${value} } }`).errors.map((it) => it.message);
  const problem = "01067 is a number and loses its leading zeros; for the text 01067 write";
  assert.deepEqual(errors("01067"), [`${problem} '"01067"'`]);
  assert.deepEqual(errors("[01067]"), [`${problem} "01067"`]);
});

Deno.test("a string that YAML changes gets a warning", () => {
  const cases = [["007", 7], ["1.10", 1.1], ["0x1F", 31], ["1e3", 1000], ["True", true]] as const;
  for (const [text, value] of cases) {
    const expected = `YAML reads ${text} as ${value}; to keep the text, write "${text}"`;
    assert.equal(check(`http: { url: https://a, username: ${text} }`), expected);
    assert.equal(check(`file: ${text}`), expected);
    assert.equal(check(`service: a, config: { version: ${text} }`), expected);
  }
  assert.match(check("stdout: {}", "{ rename: { 007: a } }"), /reads 007 as another name/);
  assert.match(check("file: *a", "{ set: { a: &a 1.10 } }"), /^YAML reads 1.10 as 1.1;.*$/);
  assert.equal(
    check('sqlite: { path: "007", table: 7, create: True }', "{ set: { a: 1.50 } }"),
    "",
  );
});

Deno.test("a merge key is named as such", () => {
  for (
    const sink of ["file: { <<: { path: a } }", "<<: { file: a }", "service: a, config: { <<: {} }"]
  ) {
    assert.match(check(sink), /^merge keys are not supported.*$/);
  }
});
