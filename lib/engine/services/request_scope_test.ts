import assert from "node:assert/strict";
import { FEATURE_VERSION, ReplicatedState } from "../../cluster/state/mod.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { findRequestScope } from "./request_scope.ts";
import { ON_NODE } from "../../steps/mod.ts";

function stateWith(topic: string, createdAt: number): ReplicatedState {
  const state = new ReplicatedState();
  const spec = pipelineOf("p", [["src", "sink"]]);
  const config = new Map([["brokers", "localhost:9092"], ["topic", topic]]);
  const stages = spec.stages.map((it) =>
    it.id === "src" ? { ...it, builtin: "kafka", config } : it
  );
  state.apply({ at: 1, command: { type: "raise_feature_version", version: FEATURE_VERSION } }, 1);
  state.apply(
    { at: createdAt, command: { type: "create_pipeline", spec: { ...spec, stages } } },
    2,
  );
  return state;
}

Deno.test("a pipeline that is created again has another scope, and a job only with another input", () => {
  const states = [stateWith("a", 10), stateWith("a", 20), stateWith("b", 30)];
  const wholeJob = { kind: "whole_job", job: {} } as const;
  for (const [mode, expected] of [[ON_NODE, [0, 1, 2]], [wholeJob, [0, 0, 2]]] as const) {
    const names = states.map((state) => findRequestScope(state, "p", "sink", mode));
    assert.deepEqual(names.map((name) => names.indexOf(name)), expected);
  }
});
