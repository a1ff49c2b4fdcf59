import assert from "node:assert/strict";
import { readYaml } from "./yaml.ts";

Deno.test("a value that begins with a character of YAML is refused at its line", () => {
  const cases = [
    ["path: *.csv", "*"],
    ["file: { path: *.csv }", "*"],
    ["path: **/*.csv", "*"],
    ["delimiter: ,", ","],
    ["file: { path: a, delimiter: | }", "|"],
    ["timestamp: %d/%m/%Y", "%"],
    ["parse: { d: { timestamp: %d/%m/%Y } }", "%"],
    ["mask: [@id]", "@"],
    ["filter: ! record.json.done", "!"],
    ["filter: !has(record.json.done)", "!"],
  ] as const;
  for (const [line, character] of cases) {
    const { errors } = readYaml("a.yaml", `kind: Pipeline\nspec:\n  ${line}\n  other: 1\n`);
    const message = `invalid YAML: a value begins with ${character}; put it in quotes`;
    assert.deepEqual(errors, [{ file: "a.yaml", line: 3, path: "", message }], line);
  }
});

Deno.test("anchors, standard tags and block strings stay valid", () => {
  const { errors, documents } = readYaml("a.yaml", "a: &x !!str 1\nb: *x\nc: |\n  text\n");
  assert.deepEqual([errors, documents[0]?.value], [[], { a: "1", b: "1", c: "text\n" }]);
});

Deno.test("lines can end with CR", () => {
  assert.deepEqual(readYaml("a.yaml", "a:\r  b: 1\r").documents[0]?.value, { a: { b: 1 } });
});

Deno.test("empty documents are skipped, but not a written null", () => {
  const { documents, errors } = readYaml("a", "---\n# Source: chart\n---\na: 1\n---\nnull\n---\n");
  assert.deepEqual(errors, []);
  assert.deepEqual(documents.map(({ value }) => value), [{ a: 1 }, null]);
});
