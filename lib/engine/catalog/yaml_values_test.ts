import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { MANIFEST_STEPS } from "./mod.ts";

/** Returns the errors and warnings of a pipeline. */
function check(sink: string, steps: string = ""): string {
  const content = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec: { source: { generate: {} }, steps: [${steps}], sink: { ${sink} } }`;
  const { errors, pipelines } = loadManifests([{ name: "p.yaml", content }], MANIFEST_STEPS);
  return [...errors, ...pipelines[0]?.warnings ?? []].map((it) => it.message).join("\n");
}

Deno.test("a string that YAML changes gets a warning", () => {
  const cases = [["007", 7], ["1.10", 1.1], ["0x1F", 31], ["1e3", 1000], ["True", true]] as const;
  for (const [text, value] of cases) {
    const expected = `YAML reads ${text} as ${value}; to keep the text, write "${text}"`;
    assert.equal(check(`http: { url: https://a, username: ${text} }`), expected);
    assert.equal(check(`file: ${text}`), expected);
    assert.equal(check(`service: a, config: { version: ${text} }`), expected);
  }
  assert.match(check("stdout: {}", "{ rename: { 007: a } }"), /reads 007 as another name/);
  assert.match(check("stdout: {}", "{ set: { zip: 01234 } }"), /reads 01234 as 1234/);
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
