import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { nodeId, PIPELINE_LIMITS } from "../../../base/mod.ts";
import { type TestGrpcServer, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { NO_PROGRESS } from "../rpc/handler_context.ts";
import { pipelineConfig, registerRequest } from "../../../../tests/support/requests.ts";
import type { Condition } from "../../../../proto/gen/conveyor_etl/router/Condition.ts";
import type { PipelineConfig } from "../../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";

/** Removes the oneof names that proto-loader adds to decoded conditions. */
function withoutOneofNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutOneofNames);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).filter(([key, inner]) => key !== "condition" || typeof inner !== "string")
      .map(([key, inner]) => [key, withoutOneofNames(inner)]),
  );
}

async function create(grpc: TestGrpcServer, config: PipelineConfig): Promise<void> {
  const answer = await grpc.call(grpc.protos.admin.CreatePipeline, { config });
  assert.deepEqual(answer, { success: true, pipeline_id: config.id, error: "", obstacles: [] });
}

Deno.test("a created pipeline is returned with all its fields and its status", () =>
  withGrpcServer(async (grpc) => {
    const { GetPipeline } = grpc.protos.admin;
    await create(grpc, pipelineConfig("orders"));
    const { found, config, status } = await grpc.call(GetPipeline, { pipeline_id: "orders" });
    assert.equal(found, true);
    assert.deepEqual(withoutOneofNames(config), pipelineConfig("orders"));
    assert.deepEqual([status?.enabled, status?.version], [false, "1"]);
    assert.deepEqual(status?.created_at, { seconds: "1700000000", nanos: 0 });
    assert.deepEqual(status?.updated_at, status?.created_at);
    assert.deepEqual(Object.keys(status?.stage_statuses ?? {}), ["in", "mask", "out"]);
    assert.equal(status?.stage_statuses["in"]?.records_processed, "0");
    // `mask` is built in, and `out` has an endpoint.
    assert.deepEqual(status?.unhosted_stages, ["in"]);
    assert.equal((await grpc.call(GetPipeline, { pipeline_id: "nope" })).found, false);
  }));

Deno.test("a stage is hosted by a healthy service that matches its selector", () =>
  withGrpcServer(async (grpc) => {
    const { protos: { admin, registry } } = grpc;
    const config = pipelineConfig("orders");
    const stages = (config.stages ?? []).map((stage) => ({ ...stage, builtin: "" }));
    await create(grpc, { ...config, stages });
    const unhosted = async () => {
      const { status } = await grpc.call(admin.GetPipeline, { pipeline_id: "orders" });
      return status?.unhosted_stages;
    };
    const service = (name: string, zone: string) => {
      const request = registerRequest(`${name}-1`);
      return {
        ...request,
        identity: { ...request.identity, name },
        metadata: { ...request.metadata, labels: { zone, tier: "gold" } },
      };
    };
    await grpc.call(registry.Register, service("masker", "b"));
    assert.deepEqual(await unhosted(), ["in", "mask"]);
    await grpc.call(registry.Register, service("masker", "a"));
    await grpc.call(registry.Register, service("shop", "a"));
    assert.deepEqual(await unhosted(), []);
  }));

Deno.test("an update replaces the pipeline if its version matches", () =>
  withGrpcServer(async (grpc) => {
    const { CreatePipeline, GetPipeline, UpdatePipeline } = grpc.protos.admin;
    await create(grpc, pipelineConfig("orders"));
    const update = { pipeline_id: "orders", config: { ...pipelineConfig(""), name: "New" } };
    grpc.plane.now += 1_500;
    assert.deepEqual(await grpc.call(UpdatePipeline, { ...update, expected_version: 1 }), {
      success: true,
      version: "2",
      error: "",
      obstacles: [],
    });
    const { config, status } = await grpc.call(GetPipeline, { pipeline_id: "orders" });
    assert.deepEqual([config?.id, config?.name, status?.version], ["orders", "New", "2"]);
    assert.deepEqual(status?.updated_at, { seconds: "1700000001", nanos: 500_000_000 });

    const fenced = await grpc.callError(UpdatePipeline, { ...update, expected_version: 1 });
    assert.equal(fenced.code, Code.ABORTED);
    assert.equal(fenced.details, 'pipeline "orders" has version 2, not 1');
    const unknown = await grpc.callError(UpdatePipeline, { ...update, pipeline_id: "nope" });
    assert.equal(unknown.code, Code.NOT_FOUND);
    const other = { ...update, config: pipelineConfig("other") };
    const renamed = await grpc.callError(UpdatePipeline, other);
    assert.equal(renamed.code, Code.INVALID_ARGUMENT);
    assert.match(renamed.details, /^config\.id: must be equal to pipeline_id/);
    const again = await grpc.callError(CreatePipeline, { config: pipelineConfig("orders") });
    assert.equal(again.code, Code.ALREADY_EXISTS);
    assert.match(again.details, /already exists with different values of name; update it instead$/);
  }));

Deno.test("validate_only runs all checks and changes nothing", () =>
  withGrpcServer(async (grpc) => {
    const { CreatePipeline, GetPipeline, UpdatePipeline } = grpc.protos.admin;
    const config = pipelineConfig("orders");
    const validate_only = true;
    assert.equal((await grpc.call(CreatePipeline, { config, validate_only })).success, true);
    assert.equal(grpc.plane.revision, 0);
    const update = { pipeline_id: "orders", config, validate_only };
    assert.equal((await grpc.callError(UpdatePipeline, update)).code, Code.NOT_FOUND);
    await create(grpc, config);
    assert.equal((await grpc.call(CreatePipeline, { config, validate_only })).success, true);
    const changed = { ...config, name: "New" };
    const taken = await grpc.callError(CreatePipeline, { config: changed, validate_only });
    assert.equal(taken.code, Code.ALREADY_EXISTS);
    assert.equal((await grpc.call(UpdatePipeline, update)).version, "1");
    assert.equal((await grpc.call(UpdatePipeline, { ...update, config: changed })).version, "2");
    const fenced = await grpc.callError(UpdatePipeline, { ...update, expected_version: 7 });
    assert.equal(fenced.code, Code.ABORTED);
    const bad = { config: { ...config, edges: [] }, validate_only };
    assert.equal((await grpc.callError(CreatePipeline, bad)).code, Code.INVALID_ARGUMENT);
    const { status } = await grpc.call(GetPipeline, { pipeline_id: "orders" });
    assert.equal(status?.version, "1");
  }));

Deno.test("requests that change nothing are not written to the log", () =>
  withGrpcServer(async (grpc) => {
    const { DisablePipeline, EnablePipeline, UpdatePipeline } = grpc.protos.admin;
    const config = pipelineConfig("orders");
    await create(grpc, config);
    const { revision } = grpc.plane;
    await create(grpc, { ...config, metadata: { "stamped-by": "a client" } });
    const updated = await grpc.call(UpdatePipeline, { pipeline_id: "orders", config });
    assert.deepEqual([updated.success, updated.version], [true, "1"]);
    await grpc.call(DisablePipeline, { pipeline_id: "orders" });
    assert.equal(grpc.plane.revision, revision);
    await grpc.call(EnablePipeline, { pipeline_id: "orders" });
    assert.equal(grpc.plane.revision, revision + 1);
  }));

Deno.test("pipelines are enabled and disabled, and listed by id", () =>
  withGrpcServer(async (grpc) => {
    const { DisablePipeline, EnablePipeline, ListPipelines } = grpc.protos.admin;
    for (const id of ["b", "é", "a"]) await create(grpc, pipelineConfig(id));
    const ids = async (include_disabled: boolean) => {
      const { pipelines } = await grpc.call(ListPipelines, { include_disabled });
      return pipelines.map(({ id, enabled }) => `${id} ${enabled}`);
    };
    assert.deepEqual(await ids(false), []);
    assert.deepEqual(await grpc.call(EnablePipeline, { pipeline_id: "b" }), {
      success: true,
      error: "",
    });
    await grpc.call(EnablePipeline, { pipeline_id: "b" });
    assert.deepEqual(await ids(false), ["b true"]);
    assert.deepEqual(await ids(true), ["a false", "b true", "é false"]);
    assert.deepEqual(await grpc.call(DisablePipeline, { pipeline_id: "b", drain: true }), {
      success: true,
      pending_records: "0",
      error: "",
      paused: false,
    });
    assert.deepEqual(await ids(false), []);
    for (const method of [EnablePipeline, DisablePipeline]) {
      const unknown = await grpc.callError(method, { pipeline_id: "nope" });
      assert.equal(unknown.code, Code.NOT_FOUND);
    }
  }));

Deno.test("a long list of pipelines is complete", () =>
  withGrpcServer(async (grpc) => {
    const count = 300;
    for (let i = 0; i < count; i++) await create(grpc, pipelineConfig(`p${1_000 + i}`));
    const { pipelines } = await grpc.call(grpc.protos.admin.ListPipelines, {
      include_disabled: true,
    });
    assert.deepEqual(
      pipelines.map(({ id }) => id),
      Array.from({ length: count }, (_, i) => `p${1_000 + i}`),
    );
  }));

Deno.test("an enabled pipeline is deleted only with force", () =>
  withGrpcServer(async (grpc) => {
    const { DeletePipeline, EnablePipeline, GetPipeline } = grpc.protos.admin;
    await create(grpc, pipelineConfig("orders"));
    await grpc.call(EnablePipeline, { pipeline_id: "orders" });
    const pipeline_id = "orders";
    const fenced = await grpc.callError(DeletePipeline, { pipeline_id, expected_version: 1 });
    assert.equal(fenced.code, Code.ABORTED);
    assert.deepEqual(await grpc.call(DeletePipeline, { pipeline_id }), {
      success: false,
      error: 'pipeline "orders" is enabled; disable it first, or use force',
      pending_records: "0",
    });
    assert.equal((await grpc.call(GetPipeline, { pipeline_id })).found, true);
    const force = { pipeline_id, force: true, expected_version: 2 };
    assert.deepEqual(await grpc.call(DeletePipeline, force), {
      success: true,
      error: "",
      pending_records: "0",
    });
    assert.equal((await grpc.call(GetPipeline, { pipeline_id })).found, false);
    assert.equal((await grpc.callError(DeletePipeline, { pipeline_id })).code, Code.NOT_FOUND);
  }));

Deno.test("status and pending records come from the record delivery", () => {
  const stage = {
    ...{ processed: 7, buffered: 5, errors: 1, averageLatency: 1.5, inFlight: 2, dead: 3 },
    oldestBuffered: 40.4,
  };
  const details = {
    ...{
      lastError: "bad order",
      lastErrorAt: 1_500,
      blockedBy: "masker: refused",
      blockedSince: 2,
    },
    recordsSent: { out: 6 },
  };
  const held = { sourceId: "shop", partition: 1, nodeId: nodeId(3), afterOffset: 2n ** 64n - 1n };
  const counts = { accepted: 10, delivered: 4, filtered: 1, dead: 3, waiting: 2, onOneDisk: 0 };
  const progress = {
    ...NO_PROGRESS,
    report: () =>
      Promise.resolve({
        stages: new Map([["in", stage], ["mask", { ...stage, ...details }]]),
        ledger: { ...counts, replays: { waiting: 1, failed: 6 }, held: [held], lost: [] },
      }),
    pending: () => Promise.resolve({ records: 5, unreachable: [nodeId(3), nodeId(2)] }),
  };
  return withGrpcServer(async (grpc) => {
    const { DeletePipeline, DisablePipeline, GetPipeline } = grpc.protos.admin;
    await create(grpc, pipelineConfig("orders"));
    const pipeline_id = "orders";
    const { status } = await grpc.call(GetPipeline, { pipeline_id });
    const inStatus = {
      records_processed: "7",
      records_buffered: "5",
      errors: "1",
      avg_latency_ms: 1.5,
      records_in_flight: "2",
      records_dead: "3",
      oldest_buffered_ms: "40",
      last_error: "",
      last_error_at: null,
      blocked_by: "",
      blocked_since: null,
      records_sent: {},
      records_skipped: "0",
      lag: [],
      retained_bytes: "0",
      cache_hits: "0",
      cache_misses: "0",
      log_lag: null,
      last_error_is_past: false,
      finished: false,
      warnings: [],
      healthy_instances: 0,
    };
    assert.deepEqual(status?.stage_statuses["in"], inStatus);
    assert.deepEqual(status?.stage_statuses["mask"], {
      ...inStatus,
      last_error: "bad order",
      last_error_at: { seconds: "1", nanos: 500_000_000 },
      blocked_by: "masker: refused",
      blocked_since: { seconds: "0", nanos: 2_000_000 },
      records_sent: { out: "6" },
    });
    assert.deepEqual(status?.ledger, {
      awaited_node: "0",
      ...{ accepted: "10", delivered: "4", filtered: "1", dead: "3", waiting: "2" },
      held: [{
        source_id: "shop",
        partition: 1,
        node_id: "3",
        after_offset: "18446744073709551615",
      }],
      lost: [],
      ...{ replays_waiting: "1", replays_failed: "6", unreachable_nodes: [], on_one_disk: "0" },
    });
    assert.deepEqual(await grpc.call(DisablePipeline, { pipeline_id }), {
      success: true,
      pending_records: "5",
      error: "nodes 2, 3 did not answer: pending_records does not include their records",
      paused: false,
    });
    assert.deepEqual(await grpc.call(DeletePipeline, { pipeline_id }), {
      success: false,
      error: 'pipeline "orders" has 5 pending records; disable it with drain first, or use force',
      pending_records: "0",
    });
    assert.equal((await grpc.call(DeletePipeline, { pipeline_id, force: true })).success, true);
  }, { progress });
});

Deno.test("a pause survives updates, and only resuming ends it", () =>
  withGrpcServer(async (grpc) => {
    const { GetPipeline, PausePipeline, ResumePipeline, UpdatePipeline } = grpc.protos.admin;
    const pipeline_id = "orders";
    const status = async () => {
      const { status } = await grpc.call(GetPipeline, { pipeline_id });
      return [status?.version, status?.paused_stages];
    };
    const config = pipelineConfig(pipeline_id);
    await create(grpc, config);
    assert.deepEqual(await status(), ["1", []]);
    const paused = await grpc.call(PausePipeline, { pipeline_id, stage_id: "mask" });
    assert.deepEqual(paused, { success: true, error: "", unchanged: false });
    assert.deepEqual(await status(), ["1", ["mask"]]);
    await grpc.call(UpdatePipeline, { pipeline_id, config: { ...config, description: "new" } });
    assert.deepEqual(await status(), ["2", ["mask"]]);
    await grpc.call(PausePipeline, { pipeline_id });
    assert.deepEqual(await status(), ["2", ["in", "mask", "out"]]);
    const { code } = await grpc.callError(ResumePipeline, { pipeline_id, stage_id: "mask" });
    assert.equal(code, Code.FAILED_PRECONDITION);
    assert.equal((await grpc.call(ResumePipeline, { pipeline_id })).success, true);
    assert.deepEqual(await status(), ["2", []]);
    // Resuming again is no error.
    assert.deepEqual(await grpc.call(ResumePipeline, { pipeline_id }), {
      success: true,
      error: "",
      unchanged: true,
    });
  }));

Deno.test("an unknown pipeline or stage cannot be paused", () =>
  withGrpcServer(async (grpc) => {
    const { PausePipeline, ResumePipeline } = grpc.protos.admin;
    await create(grpc, pipelineConfig("orders"));
    for (const method of [PausePipeline, ResumePipeline]) {
      const refusal = async (request: { pipeline_id?: string; stage_id?: string }) => {
        const { code, details } = await grpc.callError(method, request);
        return [code, details];
      };
      assert.deepEqual(await refusal({ pipeline_id: "nope" }), [
        Code.NOT_FOUND,
        'pipeline "nope" not found',
      ]);
      assert.deepEqual(await refusal({ pipeline_id: "orders", stage_id: "nope" }), [
        Code.NOT_FOUND,
        'pipeline "orders" has no stage "nope"',
      ]);
      assert.deepEqual(await refusal({}), [Code.INVALID_ARGUMENT, "pipeline_id: is missing"]);
    }
  }));

Deno.test("all errors of a pipeline are reported together", () =>
  withGrpcServer(async (grpc) => {
    const { CreatePipeline } = grpc.protos.admin;
    const valid = pipelineConfig("orders");
    const [source, mask, sink] = valid.stages ?? [];
    const error = await grpc.callError(CreatePipeline, {
      config: {
        ...valid,
        stages: [
          { ...source, stage_type: "STAGE_TYPE_UNSPECIFIED" },
          {
            ...mask,
            stage_type: 9 as unknown as "STAGE_TYPE_SINK",
            service_selector: null,
            builtin: "",
          },
          { ...sink, endpoint: { host: "", port: 70_000 } },
        ],
        edges: [
          { from_stage: "in", to_stage: "mask", condition: {} },
          { from_stage: "mask", to_stage: "mask", condition: { not: {} } },
          { from_stage: "mask", to_stage: "out", condition: { expression: "record.type + 1" } },
        ],
        dead_letter: { service_name: "dead", max_backoff_ms: "18446744073709551615" },
      },
    });
    assert.equal(error.code, Code.INVALID_ARGUMENT);
    assert.deepEqual(error.details.split("; "), [
      "config.stages[0].stage_type: must be one of STAGE_TYPE_SOURCE, STAGE_TYPE_TRANSFORM, " +
      "STAGE_TYPE_SINK, got STAGE_TYPE_UNSPECIFIED",
      "config.stages[1].stage_type: must be one of STAGE_TYPE_SOURCE, STAGE_TYPE_TRANSFORM, " +
      "STAGE_TYPE_SINK, got 9",
      "config.edges[0].condition: is empty: set one of its fields",
      "config.edges[1].condition.not.condition: is missing",
      "config.dead_letter.max_backoff_ms: must be 0 to 86400000, got 18446744073709552000",
      "config.stages[1].service_selector.service_name: is missing",
      "config.stages[2].endpoint.host: is missing",
      "config.stages[2].endpoint.port: must be 1 to 65535, got 70000",
      'config.edges[1].to_stage: connects "mask" to itself',
      "config.edges[2].condition.expression: does not type-check: " +
      "no such overload: string + int (at character 1)",
      "config.stages: must include a source",
    ]);
    assert.equal(grpc.plane.revision, 0);
    const missing = await grpc.callError(CreatePipeline, {});
    assert.equal(missing.details, "config: is missing");
  }));

Deno.test("oversized and deeply nested pipelines are rejected", () =>
  withGrpcServer(async (grpc) => {
    const { CreatePipeline } = grpc.protos.admin;
    const valid = pipelineConfig("orders");
    const details = async (config: PipelineConfig) => {
      const error = await grpc.callError(CreatePipeline, { config });
      assert.equal(error.code, Code.INVALID_ARGUMENT);
      return error.details;
    };
    const stages = Array.from({ length: 10_000 }, (_, i) => ({ id: `s${i}` }));
    assert.match(
      await details({ ...valid, stages }),
      /config\.stages: has 10000 entries, the limit is 1000/,
    );
    const nested = (depth: number) => {
      let condition: Condition = { always: "" };
      for (let i = 0; i < depth; i++) condition = { not: { condition } };
      return { ...valid, edges: [{ ...valid.edges?.[0], condition }, ...valid.edges ?? []] };
    };
    assert.match(
      await details(nested(PIPELINE_LIMITS.conditionDepth)),
      /nested more than 32 levels deep/,
    );
    const description = "x".repeat(PIPELINE_LIMITS.bytes);
    assert.match(
      await details({ ...valid, description }),
      /^config: is 1049\d+ bytes, the limit is 1048576/,
    );
    await create(grpc, valid);
  }, { maxMessageSize: 16 << 20 }));

Deno.test("pipeline reads are linearizable", () =>
  withGrpcServer(async (grpc) => {
    const { GetPipeline, ListPipelines } = grpc.protos.admin;
    await grpc.call(GetPipeline, { pipeline_id: "a" });
    await grpc.call(ListPipelines, {});
    assert.deepEqual(grpc.plane.reads.map(({ consistency }) => consistency), [
      "linearizable",
      "linearizable",
    ]);
  }));
