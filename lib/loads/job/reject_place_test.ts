import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { placeOf } from "../../model/pipeline/mod.ts";
import { identitiesOf, MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { findEntry, sinkKeysFor } from "./reject_place.ts";

function identify(sinks: string[], steps = "") {
  const content = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec: { source: { file: in }, steps: [${steps}], sinks: [${
    sinks.map((it) => `{ file: ${it} }`)
  }] }`;
  const { pipelines } = loadManifests([{ name: "p.yaml", content }], MANIFEST_STEPS);
  return identitiesOf(pipelines[0]!.spec);
}

/** For a dead letter of the first sink. */
function entryOf(before: ReturnType<typeof identify>, after: typeof before): string {
  const place = placeOf(before.get("sink")!);
  const sinks = sinkKeysFor(before, "sink");
  const entry = findEntry(after, { stageId: "sink", place, sinks });
  return entry.kind === "refused"
    ? entry.problem
    : `${entry.stageId} ${entry.warning ?? ""}`.trim();
}

Deno.test("a dead letter of an edited sink goes to no sink that has its record or never wanted it", () => {
  const cases: [string[], string[], RegExp][] = [
    [["a"], ["a2"], /^sink$/],
    [["a", "b"], ["b", "a2"], /^sink-2$/],
    [["a", "b"], ["b"], /was removed/],
    [["a"], ["new", "a2"], /several sinks are new/],
    [["a", "b"], ["a2", "b2"], /^sink .* has this id now/],
  ];
  for (const [before, after, entry] of cases) {
    assert.match(entryOf(identify(before), identify(after)), entry);
  }
  const [one, two] = [1, 2].map((n) => identify(["a"], `{ set: { n: ${n} } }`));
  assert.match(entryOf(one!, two!), /^sink the steps before stage sink were edited/);
});
