import assert from "node:assert/strict";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { findNewerFeature } from "./features.ts";

Deno.test("an option of feature version 9 needs all nodes upgraded, also with a node of its own", () => {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const featureOf = (config: Record<string, string>, version: number, nodeId: number) => {
    const step = { ...spec.stages[1]!, builtin: "remove", config: new Map(Object.entries(config)) };
    return findNewerFeature({ ...spec, stages: spec.stages.with(1, step), nodeId }, version);
  };
  const newer = { fields: '["a"]', ignore: '["b"]' };
  for (const nodeId of [0, 2]) {
    assert.match(featureOf(newer, 8, nodeId) ?? "", /^the option ignore of remove .* them first$/);
    assert.equal(featureOf(newer, 9, nodeId), undefined);
    assert.equal(featureOf({ fields: '["a"]' }, 8, nodeId), undefined);
  }
});
