import assert from "node:assert/strict";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { loadManifests } from "../../model/manifest/mod.ts";
import { findListedSource } from "./loaded_source.ts";

function readsFileNames(parts: string): boolean | undefined {
  const content = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: job }
spec: { source: { file: "in/*" }, ${parts} }`;
  const { pipelines: [pipeline], errors } = loadManifests(
    [{ name: "job.yaml", content }],
    MANIFEST_STEPS,
  );
  assert.deepEqual(errors, []);
  return findListedSource(pipeline!.spec, pipeline!.spec.stages[0]!)?.rules.readsFileNames;
}

Deno.test("a step, a condition or the name of a target can read the name of a file", () => {
  const cases: Readonly<Record<string, boolean>> = {
    "steps: [set: { a: record.metadata.file }], sink: { file: out.jsonl }": true,
    "steps: [set: { a: record.metadata.key }], sink: { file: out.jsonl }": true,
    "steps: [set: { a: 'record.metadata[\"file\"]' }], sink: { file: out.jsonl }": true,
    "steps: [set: { a: record.metadata }], sink: { file: out.jsonl }": true,
    "sink: { file: out.jsonl, when: 'record.metadata.file > \"b\"' }": true,
    "sink: { sqlite: { path: a.db, table: '${record.metadata.file}' } }": true,
    "sink: { sqlite: { path: a.db, table: '${record.metadata.table}' } }": false,
    "steps: [set: { key: record.json.file, a: record.metadata.line }], sink: { stdout: {} }": false,
  };
  for (const [parts, expected] of Object.entries(cases)) {
    assert.equal(readsFileNames(parts), expected, parts);
  }
});
