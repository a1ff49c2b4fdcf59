import assert from "node:assert/strict";
import { listExpressionWords } from "../../lib/api/operations/expression_words.ts";
import { manifestSchema } from "../../lib/api/operations/manifest_schema.ts";
import { suggest } from "../../lib/api/web/page/editor/complete.ts";

const SCHEMA = manifestSchema();
const WORDS = listExpressionWords();

/** `¦` is the cursor. */
function labelsAt(marked: string): string[] {
  const at = marked.indexOf("¦");
  const from = marked.search(/[\w.]*¦/);
  return suggest(SCHEMA, marked.replace("¦", ""), from, at, WORDS).map(({ label }) => label);
}

Deno.test("keys and values are completed in block and flow style, by role and kind", () => {
  const cases = [
    ["kind: Pipeline\n¦", "metadata", "kind"],
    ["spec:\n  steps:\n    - ¦\n  sink: x", "mask", "sqlite"],
    ["spec:\n  source: { file: { path: a, ¦ } }", "follow", "path"],
    ["spec:\n  sinks:\n    - file:\n        ¦\n", "path", "follow"],
    ["spec:\n  sink: { file: { format: ¦ } }", "csv", "path"],
    ["spec:\n  sink: { http: { url: { ¦ } } }", "env", "url"],
    ["kind: Pipeline\n---\nkind: Sink\nspec:\n  ¦", "sqlite", "steps"],
    ["spec:\n  steps:\n    - filter: 1 < ¦", "record.json", "trim"],
    ["spec:\n  steps:\n    - set: { a: 'size(ro¦)' }", "round", "env"],
    ["spec:\n  steps:\n    - set:\n        a: record.json.b.¦", "record.json.b.trim", "round"],
    ["spec:\n  sink: { when: record.json.¦ }\n# record.json.net", "record.json.net", "trim"],
    ["spec:\n  sink: { file: { format: ¦ } }", "json", "round"],
  ] as const;
  for (const [text, wanted, unwanted] of cases) {
    const labels = labelsAt(text);
    assert.ok(labels.includes(wanted) && !labels.includes(unwanted), `${text}: ${labels}`);
  }
  assert.deepEqual(labelsAt("spec:\n  # ¦"), []);
});
