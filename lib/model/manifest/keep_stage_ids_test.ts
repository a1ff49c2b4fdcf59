import assert from "node:assert/strict";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { keepStageIds, loadManifests } from "./mod.ts";

function compile(spec: string) {
  const content =
    `{ apiVersion: conveyor.etl/v1, kind: Pipeline, metadata: { name: p }, spec: { ${spec} } }`;
  const { pipelines, errors } = loadManifests([{ name: "p.yaml", content }], MANIFEST_STEPS);
  assert.deepEqual(errors, []);
  return pipelines[0]!;
}

/** The ids after applying the manifests in turn. Applying the last one again changes nothing. */
function idsAfter(first: string, ...edits: string[]): string {
  const withSource = (spec: string) => compile(`source: { file: in.jsonl }, ${spec}`);
  let stored = withSource(first).spec;
  for (const edit of edits) stored = keepStageIds(withSource(edit), stored);
  assert.deepEqual(keepStageIds(withSource(edits.at(-1) ?? first), stored), stored);
  return stored.stages.slice(1).map(({ id }) => id).join(" ");
}

const ERP = '{ http: { url: "http://erp.example/orders" } }';
const ARCHIVE = "{ file: archive.jsonl }";

Deno.test("a sink keeps its id when others are added, moved or removed", () => {
  assert.equal(idsAfter(`sinks: [${ARCHIVE}, ${ERP}]`), "sink sink-2");
  assert.equal(idsAfter(`sinks: [${ERP}]`, `sinks: [${ARCHIVE}, ${ERP}]`), "sink-2 sink");
  assert.equal(
    idsAfter(`sinks: [${ARCHIVE}, ${ERP}]`, `sinks: [${ERP}, ${ARCHIVE}]`),
    "sink-2 sink",
  );
  assert.equal(idsAfter(`sinks: [${ARCHIVE}, ${ERP}]`, `sink: ${ERP}`), "sink-2");
  assert.equal(idsAfter(`sink: ${ERP}`, `sink: ${ARCHIVE}`), "sink");
});

Deno.test("a step with other options keeps the id of the most similar one", () => {
  const edited =
    'sinks: [{ http: { url: "http://search.test/index" } }, { http: { url: "http://erp.example/v2/orders" } }]';
  assert.equal(idsAfter(`sink: ${ERP}`, edited), "sink-2 sink");
  const sets = (...fields: string[]) =>
    `steps: [${fields.map((it) => `{ set: { ${it} } }`)}], sink: ${ERP}`;
  const [net, tag] = ["net: record.json.net * 2", "tag: '1'"];
  assert.equal(idsAfter(sets(net, tag), sets("a: '0'", net, "tag: '2'")), "set-3 set set-2 sink");
});

Deno.test("conditions distinguish equal sinks, and explicit ids take precedence", () => {
  const [large, small] = [">", "<"].map((it) => `{ file: a.jsonl, when: record.json.n ${it} 5 }`);
  assert.equal(
    idsAfter(`sinks: [${large}, ${small}]`, `sinks: [${small}, ${large}]`),
    "sink-2 sink",
  );
  assert.equal(idsAfter(`sink: ${ERP}`, `sinks: [${ERP}, { id: sink, file: b }]`), "sink-2 sink");
});

Deno.test("edges follow the ids, and a first source keeps its id beside a second", () => {
  const stored = compile(`source: { file: a }, steps: [{ filter: "true" }], sink: ${ERP}`).spec;
  const edited = compile(
    `sources: [{ id: b, file: b }, { file: a }], steps: [{ filter: "false" }, { filter: "true" }], sink: ${ERP}`,
  );
  assert.deepEqual(
    keepStageIds(edited, stored).edges.map(({ fromStage, toStage }) => `${fromStage} ${toStage}`),
    ["b filter-2", "source filter-2", "filter-2 filter", "filter sink"],
  );
});
