import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { findEditEffects } from "./edit_effects.ts";
import { MANIFEST_STEPS } from "./manifest_steps.ts";

const sinkOf = (options: object) => ({ sink: { sqlite: { path: "db", table: "t", ...options } } });

function specOf(fields: object) {
  const spec = {
    source: { file: "in/a.jsonl" },
    steps: [{ split: "items" }],
    ...sinkOf({ exactlyOnce: true }),
    ...fields,
  };
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "p" },
    spec,
  });
  return loadManifests([{ name: "", content }], MANIFEST_STEPS).pipelines[0]!.spec;
}

function warningsOf(before: object, after: object, deadCounts = new Map<string, number>()): string {
  return findEditEffects(specOf(before), specOf(after), { waitingCount: 1, deadCounts })
    .filter(({ severity }) => severity === "warning").map(({ message }) => message).join();
}

Deno.test("edits that repeat rows get a warning", () => {
  assert.match(
    warningsOf({}, { source: { file: "in/*.jsonl" } }),
    /the old path.*is delivered again/,
  );
  assert.match(warningsOf({}, { steps: [] }), /a second time.*removes a split/);
  assert.match(warningsOf({}, sinkOf({ exactlyOnce: true, table: "T" })), /the same table/);
  assert.match(warningsOf(sinkOf({}), {}), /no ids from before/);
  assert.equal(warningsOf({}, { steps: [{ split: "items" }, { set: { a: "1" } }] }), "");
  const source = { file: { path: "in/a.jsonl", format: "jsonl" } };
  const dead = new Map([["source", 1]]);
  assert.match(warningsOf(sinkOf({}), { source, ...sinkOf({}) }, dead), /other lines are repeated/);
  assert.match(warningsOf({}, { source }, dead), /does not read files/);
});
