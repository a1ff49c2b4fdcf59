import assert from "node:assert/strict";
import { rulesOf } from "../version_rules.ts";
import * as fc from "fast-check";
import { PIPELINE_LIMITS } from "../../../base/mod.ts";
import { assertProperty, commandHistory } from "../arbitraries_test.ts";
import type { Outcome } from "../command.ts";
import { FULL_PIPELINE, Replica } from "../fixtures_test.ts";
import { PipelineTable } from "./pipeline_table.ts";
import { createPipeline, findUnchanged } from "./rules.ts";

const ORDERS = { ...FULL_PIPELINE, enabled: false };
const CREATE = { type: "create_pipeline", spec: ORDERS } as const;
const ANY_VERSION = { expectedVersion: 0n };

function storedAs(pipelineVersion: number): Outcome {
  return { ok: true, result: { pipelineVersion } };
}

function refused(outcome: Outcome): string {
  return outcome.ok ? "" : `${outcome.code}: ${outcome.message}`;
}

Deno.test("a pipeline starts at version 1, and every change increments it", () => {
  const replica = new Replica();
  assert.deepEqual(replica.apply(CREATE), { outcome: storedAs(1) });
  const first = replica.state.pipelines.get("orders");
  const times = { createdAt: 1_000, updatedAt: 1_000, modifiedRevision: 1 };
  assert.deepEqual(first, { spec: ORDERS, version: 1, ...times, pauses: new Map() });

  replica.now = 2_000;
  const spec = { ...ORDERS, description: "other" };
  const update = { type: "update_pipeline", spec, expectedVersion: 1n } as const;
  assert.deepEqual(replica.apply(update), { outcome: storedAs(2) });
  const second = replica.state.pipelines.get("orders");
  const later = { createdAt: 1_000, updatedAt: 2_000, modifiedRevision: 2 };
  assert.deepEqual(second, { spec, version: 2, ...later, pauses: new Map() });

  const enable = { type: "set_pipeline_enabled", pipelineId: "orders", enabled: true } as const;
  assert.deepEqual(replica.apply(enable).outcome, storedAs(3));
  assert.equal(replica.state.pipelines.get("orders")?.spec.enabled, true);
  // Already enabled: no new version.
  assert.deepEqual(replica.apply(enable).outcome, storedAs(3));
});

Deno.test("an id can be used again after its pipeline is deleted", () => {
  const replica = new Replica();
  replica.apply(CREATE);
  assert.equal(
    refused(replica.apply({ ...CREATE, spec: FULL_PIPELINE }).outcome),
    'already_exists: pipeline "orders" already exists with different values of enabled; ' +
      "update it instead",
  );
  const remove = {
    type: "delete_pipeline",
    pipelineId: "orders",
    force: false,
    ...ANY_VERSION,
  } as const;
  assert.deepEqual(replica.apply(remove).outcome, { ok: true, result: { changed: true } });
  assert.equal(replica.state.pipelines.size, 0);
  assert.deepEqual(replica.apply(CREATE).outcome, storedAs(1));
});

Deno.test("a command that changes nothing keeps the version, in whatever order maps are sent", () => {
  const replica = new Replica();
  const inOrder = (...keys: string[]) => new Map(keys.map((key) => [key, key]));
  const spec = { ...ORDERS, metadata: inOrder("a", "b") };
  replica.apply({ type: "create_pipeline", spec });
  const stored = replica.state.pipelines.get("orders");
  const same = { ...structuredClone(spec), metadata: inOrder("b", "a") };
  const update = { type: "update_pipeline", spec: same, expectedVersion: 1n } as const;
  const disable = { type: "set_pipeline_enabled", pipelineId: "orders", enabled: false } as const;
  const create = { type: "create_pipeline", spec: { ...same, metadata: inOrder("c") } } as const;
  for (const command of [update, disable, create]) {
    assert.equal(findUnchanged(replica.state.pipelines, command), stored);
    assert.deepEqual(replica.apply(command).outcome, storedAs(1));
    assert.equal(replica.state.pipelines.get("orders"), stored);
  }
  const fenced = { ...update, expectedVersion: 2n };
  assert.equal(findUnchanged(replica.state.pipelines, fenced), undefined);
  assert.match(refused(replica.apply(fenced).outcome), /^aborted: /);
});

Deno.test("a pipeline that is almost identical to an existing one is refused", () => {
  const [first, ...others] = ORDERS.stages;
  assert.ok(first !== undefined);
  const changes = {
    name: { name: "Other" },
    description: { description: "other" },
    stages: { stages: [{ ...first, parallelism: first.parallelism + 1 }, ...others] },
    edges: { edges: ORDERS.edges.slice(1) },
    enabled: { enabled: true },
    dead_letter: { deadLetter: undefined },
  };
  for (const [field, change] of Object.entries(changes)) {
    const replica = new Replica();
    replica.apply(CREATE);
    const { outcome } = replica.apply({ ...CREATE, spec: { ...ORDERS, ...change } });
    assert.equal(
      refused(outcome),
      `already_exists: pipeline "orders" already exists with different values of ${field}; ` +
        "update it instead",
    );
    assert.equal(replica.state.pipelines.get("orders")?.version, 1);
  }
});

Deno.test("a command that expects another version is aborted", () => {
  const replica = new Replica();
  replica.apply(CREATE);
  for (const expectedVersion of [2n, 2n ** 64n - 1n]) {
    const message = `aborted: pipeline "orders" has version 1, not ${expectedVersion}`;
    const update = { type: "update_pipeline", spec: FULL_PIPELINE, expectedVersion } as const;
    assert.equal(refused(replica.apply(update).outcome), message);
    const remove = { type: "delete_pipeline", pipelineId: "orders", force: true } as const;
    assert.equal(refused(replica.apply({ ...remove, expectedVersion }).outcome), message);
  }
  assert.deepEqual(replica.state.pipelines.get("orders")?.version, 1);
});

Deno.test("commands on an unknown pipeline fail", () => {
  const replica = new Replica();
  const message = 'not_found: pipeline "orders" not found';
  const byId = { pipelineId: "orders" } as const;
  for (
    const command of [
      { type: "update_pipeline", spec: ORDERS, ...ANY_VERSION },
      { type: "delete_pipeline", ...byId, force: true, ...ANY_VERSION },
      { type: "set_pipeline_enabled", ...byId, enabled: true },
    ] as const
  ) assert.equal(refused(replica.apply(command).outcome), message);
  assert.equal(replica.state.pipelines.size, 0);
});

Deno.test("deleting an enabled pipeline needs force", () => {
  const replica = new Replica();
  replica.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  const remove = { type: "delete_pipeline", pipelineId: "orders", ...ANY_VERSION } as const;
  assert.equal(
    refused(replica.apply({ ...remove, force: false }).outcome),
    'failed_precondition: pipeline "orders" is enabled; disable it first, or use force',
  );
  assert.equal(replica.state.pipelines.size, 1);
  assert.equal(replica.apply({ ...remove, force: true }).outcome.ok, true);
  assert.equal(replica.state.pipelines.size, 0);
});

Deno.test("the number of pipelines is limited", () => {
  const table = new PipelineTable();
  const context = { revision: 1, time: 1 };
  const create = (id: string) => {
    const spec = { ...ORDERS, id };
    return createPipeline(table, { type: "create_pipeline", spec }, context, rulesOf(1)).outcome;
  };
  for (let i = 0; i < PIPELINE_LIMITS.pipelines; i++) assert.ok(create(`p${i}`).ok);
  assert.equal(
    refused(create("more")),
    "resource_exhausted: limit of 10000 pipelines reached",
  );
  assert.equal(table.size, PIPELINE_LIMITS.pipelines);
});

Deno.test("the parallelism of a stage is found with or without the pipeline id", () => {
  const table = new PipelineTable();
  const [source] = ORDERS.stages;
  assert.ok(source !== undefined);
  const add = (id: string, stageId: string, parallelism: number) => {
    const spec = { ...ORDERS, id, stages: [{ ...source, id: stageId, parallelism }] };
    createPipeline(table, { type: "create_pipeline", spec }, { revision: 1, time: 1 }, rulesOf(1));
  };
  add("b", "in", 8);
  add("a", "in", 0);
  add("team/c", "x/y", 3);
  assert.equal(table.parallelismOf("b/in"), 8);
  assert.equal(table.parallelismOf("in"), 8);
  assert.equal(table.parallelismOf("team/c/x/y"), 3);
  assert.equal(table.parallelismOf("x/y"), 3);
  for (const name of ["", "/", "a/in/", "b/", "/in", "nope", "b/nope"]) {
    assert.equal(table.parallelismOf(name), undefined, name);
  }
});

Deno.test("a group adopts the parallelism of its stage, also after a change", () => {
  const replica = new Replica();
  const [source, ...rest] = ORDERS.stages;
  assert.ok(source !== undefined);
  const spec = (parallelism: number) => {
    return { ...ORDERS, stages: [{ ...source, parallelism }, ...rest] };
  };
  replica.apply({ type: "create_pipeline", spec: spec(4) });
  replica.register("a");
  const join = {
    type: "join_group",
    groupId: "g",
    serviceId: "a",
    stageId: "orders/in",
    partitionCount: 9,
    preferences: [],
  } as const;
  const partitions = () => {
    const { outcome } = replica.apply(join);
    assert.ok(outcome.ok && "partitions" in outcome.result);
    return outcome.result.partitions;
  };
  assert.deepEqual(partitions(), [0, 1, 2, 3]);
  replica.apply({ type: "update_pipeline", spec: spec(2), expectedVersion: 0n });
  partitions();
  assert.equal(replica.state.groups.get("g")?.partitionCount, 2);
});

Deno.test("a change of the definition increments the version by one, a pause does not", async () => {
  await assertProperty(fc.property(commandHistory, (commands) => {
    const replica = new Replica();
    for (const command of commands) {
      const isPause = command.type === "pause_pipeline" || command.type === "resume_pipeline";
      const before = new Map([...replica.state.pipelines.values()].map((p) => [p.spec.id, p]));
      replica.apply(command);
      for (const pipeline of replica.state.pipelines.values()) {
        const previous = before.get(pipeline.spec.id);
        if (pipeline === previous) continue;
        assert.equal(pipeline.version, (previous?.version ?? 0) + (isPause ? 0 : 1));
        assert.equal(pipeline.modifiedRevision, replica.index);
      }
    }
  }));
});
