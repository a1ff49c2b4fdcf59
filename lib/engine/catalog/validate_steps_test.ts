import assert from "node:assert/strict";
import type { Stage } from "../../model/pipeline/mod.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { withFilterDefaults } from "./mirror_filters.ts";
import { toReplacement } from "./stored_spellings.ts";
import {
  stageWarnings,
  validateForNodes,
  validateNode,
  validateSteps,
  whyRefused,
} from "./validate_steps.ts";

/** Errors of a pipeline `orders` whose stages `source`, `step` and `sink` are changed so. */
function errorsOf(changes: Readonly<Record<string, Partial<Stage>>>): string[] {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const stages = spec.stages.map((stage) => ({ ...stage, ...changes[stage.id] }));
  return validateSteps({ ...spec, stages }).map(({ path, message }) => `${path}: ${message}`);
}

Deno.test("stages of services have no errors", () => {
  assert.deepEqual(errorsOf({}), []);
});

Deno.test("an unknown step is an error with a suggestion, or with all names", () => {
  assert.deepEqual(errorsOf({ step: { builtin: "fliter" } }), [
    'config.stages[1].builtin: unknown built-in transform "fliter"; did you mean filter?',
  ]);
  const [error = ""] = errorsOf({ step: { builtin: "warehouse" } });
  assert.match(error, /"warehouse"; use filter, check, /);
});

Deno.test("invalid options are errors with their path", () => {
  const config = new Map([["where", "record.json.status =="]]);
  const [error = "", ...others] = errorsOf({ step: { builtin: "filter", config } });
  assert.match(error, /^config\.stages\[1\]\.config\.where: /);
  assert.deepEqual(others, []);
});

Deno.test("options can be JSON and references", () => {
  const config = new Map([["gross", "1.5"], ["region", '{"env":"REGION"}']]);
  assert.deepEqual(errorsOf({ step: { builtin: "set", config } }), []);
  const [error = ""] = errorsOf({
    step: { builtin: "set", config: new Map([["region", '{"env":"CONVEYOR_TOKEN"}']]) },
  });
  assert.match(error, /config\.region: cannot read CONVEYOR_TOKEN/);
});

Deno.test("a built-in source has a source id of its own", () => {
  const selector = (serviceName: string) => {
    return { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" } as const;
  };
  const source = (serviceName: string) => ({
    builtin: "generate",
    selector: selector(serviceName),
  });
  assert.deepEqual(errorsOf({ source: source("orders/source") }), []);
  assert.deepEqual(errorsOf({ source: source("other") }), [
    'config.stages[0].service_selector.service_name: must be "orders/source" for a built-in source',
  ]);
});

Deno.test("in a cluster, a pipeline with files has to name one of the nodes", () => {
  const errors = (nodeId: number, nodeIds: readonly number[], builtin = "sqlite") => {
    const spec = pipelineOf("p", [["src", "sink"]]);
    const stages = spec.stages.map((stage) => stage.id === "sink" ? { ...stage, builtin } : stage);
    const members = nodeIds.map((nodeId) => ({ nodeId, role: "follower" }));
    return validateNode({ ...spec, stages, nodeId }, members).map(({ message }) => message);
  };
  assert.deepEqual(errors(0, [1]), []);
  assert.match(errors(0, [1, 2]).join(), /^is missing; the step sqlite uses files of one machine/);
  assert.deepEqual(errors(0, [1, 2], "postgres"), []);
  assert.deepEqual(errors(2, [1, 2]), []);
  assert.match(errors(3, [1, 2]).join(), /^node 3 is not a member .*, which has the nodes 1, 2$/);
});

Deno.test("a source that cannot continue is valid, but not for a node", () => {
  const errors = (options: Readonly<Record<string, string>>): string[] => {
    const spec = pipelineOf("p", [["src", "sink"]]);
    const [source, sink] = spec.stages as [Stage, Stage];
    const config = new Map(Object.entries({ url: '{"env":"DB"}', ...options }));
    const selector = { ...source.selector, serviceName: "p/src" };
    const changed = {
      ...spec,
      stages: [{ ...source, builtin: "postgres", config, selector }, sink],
    };
    return [validateSteps(changed), validateForNodes(changed)]
      .map((found) => found.map(({ message }) => message).join());
  };
  assert.deepEqual(errors({ query: "select 1", cursor: '["a"]' }), ["", ""]);
  assert.match(errors({ query: "select 1" }).join(), /^,only `once` .* without `cursor`; set it/);
  assert.match(errors({ tables: '["*"]' }).join(), /^,only a job can read `tables`/);
  assert.match(errors({}).join(), /needs either table, query or tables,$/);
});

Deno.test("a source that would read its pipeline's output is refused, and blocks once stored", () => {
  const file = (path: string) => ({ builtin: "file", config: new Map([["path", path]]) });
  const spec = pipelineOf("orders", [["source", "sink"]]);
  const [source, sink] = spec.stages as [Stage, Stage];
  const selector = { ...source.selector, serviceName: "orders/source" };
  const check = (read: string, written: string) => {
    const stages = [{ ...source, ...file(read), selector }, { ...sink, ...file(written) }];
    const stored = { ...spec, stages };
    const texts = stages.flatMap((it) => whyRefused(stored, it.id) ?? stageWarnings(stored, it));
    return [validateSteps(stored).length, ...texts];
  };
  assert.deepEqual(check("d/*.jsonl", "./d/clean.jsonl"), [
    1,
    "path: matches ./d/clean.jsonl, which a sink of this pipeline writes; write to another folder",
  ]);
  assert.deepEqual(check("d/*.jsonl", "d/out/clean.jsonl"), [0]);
  assert.deepEqual(check("d/*.jsonl", "out.csv"), [0]);
});

Deno.test("a stored sink of changes blocks until `deletes` is set either way", () => {
  const spec = pipelineOf("orders", [["source", "sink"]]);
  const [source, sink] = spec.stages as [Stage, Stage];
  const refusal = (...more: [string, string][]) => {
    const config = new Map([["path", "a.db"], ["table", "t"], ["key", '["id"]'], ...more]);
    const stage = { ...sink, builtin: "sqlite", config };
    const stages = [{ ...source, builtin: "postgres_changes" }, stage];
    return whyRefused({ ...spec, stages }, stage.id) ?? "";
  };
  assert.match(refusal(), /^deletes: is missing, and the source has changes/);
  assert.equal(refusal(["deletes", "false"]), "");
});

Deno.test("a new mirror deletes rows that stop passing its filter, and a stored one blocks", () => {
  const spec = pipelineOf("orders", [["source", "paid"], ["paid", "sink"]]);
  const steps: Record<string, Partial<Stage>> = {
    source: { builtin: "postgres_changes" },
    paid: { builtin: "filter", config: new Map([["where", "record.json.paid"]]) },
    sink: {
      builtin: "sqlite",
      config: new Map([["path", "a.db"], ["table", "t"], ["deletes", "true"]]),
    },
  };
  const stored = { ...spec, stages: spec.stages.map((it) => ({ ...it, ...steps[it.id] })) };
  const blocks = /^deletes: is missing, and the pipeline is a mirror/;
  assert.match(whyRefused(stored, "paid") ?? "", blocks);
  const compiled = { spec: withFilterDefaults(stored), unnamedIds: new Set<string>() };
  const created = toReplacement(compiled, undefined);
  assert.equal(created.stages.find(({ id }) => id === "paid")?.config.get("deletes"), "true");
  assert.equal(whyRefused(toReplacement(compiled, created), "paid"), undefined);
  assert.match(whyRefused(toReplacement(compiled, stored), "paid") ?? "", blocks);
});
