import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { REQUEST_LIMITS, SIDECAR_LIMITS } from "../../../base/mod.ts";
import {
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  STAGE_DEFAULTS,
} from "../../../model/pipeline/mod.ts";
import type { PipelineAssignmentEvent__Output } from "../../../../proto/gen/conveyor_etl/sidecar/PipelineAssignmentEvent.ts";
import type { RegisterSidecarRequest } from "../../../../proto/gen/conveyor_etl/sidecar/RegisterSidecarRequest.ts";
import { type TestGrpcServer, withGrpcServer } from "../../../../tests/support/grpc_server.ts";

function sidecar(id: string, ...services: string[]): RegisterSidecarRequest {
  return {
    sidecar_id: id,
    pod_name: `${id}-pod`,
    namespace: "default",
    sidecar_endpoint: `${id}:7000`,
    local_services: services.map((service_name, i) => ({
      service_name,
      service_type: "SERVICE_TYPE_TRANSFORM",
      local_endpoint: `127.0.0.1:${9000 + i}`,
    })),
  };
}

/** A pipeline of two transforms: `first`, then `second`. */
function pipeline(id: string): PipelineSpec {
  return {
    id,
    name: id,
    description: "",
    stages: ["first", "second"].map((serviceName) => ({
      id: `${serviceName}-stage`,
      name: serviceName,
      stageType: "transform",
      selector: { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" },
      routingRules: [],
      parallelism: 0,
      config: new Map(),
      endpoint: undefined,
      ...STAGE_DEFAULTS,
    })),
    edges: [{ fromStage: "first-stage", toStage: "second-stage", condition: undefined }],
    enabled: true,
    metadata: new Map(),
    deadLetter: undefined,
    ...PIPELINE_DEFAULTS,
  };
}

/** Shortcuts for the calls of sidecars. */
function calls(grpc: TestGrpcServer) {
  const { sidecars } = grpc.protos;
  return {
    register: (request: RegisterSidecarRequest) => grpc.call(sidecars.RegisterSidecar, request),
    heartbeat: (sidecar_id: string, applied: Record<string, number> = {}, rest = {}) =>
      grpc.call(sidecars.Heartbeat, { sidecar_id, applied, ...rest }),
    leave: (sidecar_id: string, drain = false) =>
      grpc.call(sidecars.DeregisterSidecar, { sidecar_id, drain }),
    watch: (sidecar_id: string) => grpc.watch(sidecars.WatchPipelineAssignments, { sidecar_id }),
    create: (id: string) => grpc.plane.propose({ type: "create_pipeline", spec: pipeline(id) }),
    enable: (pipelineId: string, enabled: boolean) =>
      grpc.plane.propose({ type: "set_pipeline_enabled", pipelineId, enabled }),
  };
}

function shown({ event_type, assignment }: PipelineAssignmentEvent__Output): string {
  const targets = assignment?.stages.map((stage) =>
    stage.target === "local_endpoint" ? "local" : stage.remote_sidecar?.sidecar_id
  );
  return `${event_type} ${assignment?.pipeline_id} ${targets}`;
}

Deno.test("registering a sidecar returns its assignments", () =>
  withGrpcServer(async (grpc) => {
    const { register, create } = calls(grpc);
    await create("p");
    await register(sidecar("b", "second"));
    const answer = await register(sidecar("a", "first"));
    assert.equal(answer.success, true);
    assert.notEqual(answer.registration_id, "");
    assert.deepEqual(answer.initial_assignments, [{
      pipeline_id: "p",
      is_local_complete: false,
      stages: [
        { stage_id: "first-stage", local_endpoint: "127.0.0.1:9000", target: "local_endpoint" },
        {
          stage_id: "second-stage",
          remote_sidecar: { sidecar_id: "b", endpoint: "b:7000" },
          target: "remote_sidecar",
        },
      ],
      version: String(grpc.plane.revision),
    }]);
    const whole = await register(sidecar("c", "first", "second"));
    assert.equal(whole.initial_assignments[0]?.is_local_complete, true);
  }));

Deno.test("a stage without a host is omitted from assignments", () =>
  withGrpcServer(async (grpc) => {
    const { register, create } = calls(grpc);
    await create("p");
    const { initial_assignments: [assignment] } = await register(sidecar("a", "first"));
    assert.deepEqual(assignment?.stages.map(({ stage_id }) => stage_id), ["first-stage"]);
    assert.equal(assignment?.is_local_complete, false);
  }));

Deno.test("heartbeats deliver assignments until the sidecar confirms them", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat, enable } = calls(grpc);
    assert.deepEqual(await heartbeat("a"), { acknowledged: false, commands: [] });
    await register(sidecar("a", "first"));
    // Version 0: the sidecar does not run the pipeline yet.
    assert.deepEqual(await heartbeat("a", { p: 0 }), { acknowledged: true, commands: [] });
    await create("p");
    const version = grpc.plane.revision;
    for (let i = 0; i < 3; i++) {
      const { commands } = await heartbeat("a", { p: 0 });
      assert.equal(commands[0]?.assign?.version, String(version));
    }
    assert.equal((await heartbeat("a", { p: version - 1 })).commands.length, 1);
    assert.deepEqual(await heartbeat("a", { p: version }), { acknowledged: true, commands: [] });
    await enable("p", false);
    for (let i = 0; i < 2; i++) {
      const { commands: [command] } = await heartbeat("a", { p: version });
      assert.deepEqual(command?.revoke, { pipeline_id: "p", drain_first: true });
    }
    assert.deepEqual((await heartbeat("a")).commands, []);
  }));

Deno.test("a sidecar that never reports applied versions gets a revocation once", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat, enable } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    await enable("p", false);
    const { commands } = await heartbeat("a");
    assert.deepEqual(commands.map(({ revoke }) => revoke?.pipeline_id), ["p"]);
    assert.deepEqual((await heartbeat("a")).commands, []);
  }));

Deno.test("reported service health and rejections are stored", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    await register(sidecar("b", "first", "second"));
    const unhealthy = { service_health: [{ service_name: "second", healthy: false }] };
    await heartbeat("b", {}, unhealthy);
    const before = grpc.plane.revision;
    await heartbeat("b", {}, unhealthy);
    assert.equal(grpc.plane.revision, before, "unchanged health is not written again");
    const { commands: [command] } = await heartbeat("a");
    assert.deepEqual(command?.assign?.stages.map(({ stage_id }) => stage_id), ["first-stage"]);
    await heartbeat("a", {}, { rejected: { p: "x".repeat(10_000), other: "unknown" } });
    const rejections = grpc.plane.state.sidecars.get("a")?.rejections;
    assert.deepEqual([...rejections?.keys() ?? []], ["p"]);
    assert.equal(rejections?.get("p")?.reason.length, REQUEST_LIMITS.textBytes / 4);
  }));

Deno.test("a watch delivers current assignments and then every change", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, watch, enable, leave } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    const reader = watch("a");
    await reader.first(1);
    await register(sidecar("b", "second"));
    await create("q");
    await enable("p", false);
    await leave("b");
    const events = await reader.first(5);
    assert.deepEqual(events.map(shown), [
      "EVENT_TYPE_ASSIGNED p local",
      "EVENT_TYPE_UPDATED p local,b",
      "EVENT_TYPE_ASSIGNED q local,b",
      "EVENT_TYPE_REVOKED p local,b",
      "EVENT_TYPE_UPDATED q local",
    ]);
    await leave("a");
    const { code, details } = await reader.ended;
    assert.equal(code, Code.NOT_FOUND);
    assert.match(details, /register it, then watch again/);
  }));

Deno.test("a watch delivers complete assignments once the sidecar confirms one", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat, watch } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    await register(sidecar("b", "second"));
    const reader = watch("b");
    const [partial] = await reader.first(1);
    const version = Number(partial?.assignment?.version);
    const { commands } = await heartbeat("b", { p: version });
    const [, complete] = await reader.first(2);
    assert.deepEqual([partial, complete].map((event) => event && shown(event)), [
      "EVENT_TYPE_ASSIGNED p local",
      "EVENT_TYPE_UPDATED p a,local",
    ]);
    assert.deepEqual(commands.map(({ assign }) => assign), [complete?.assignment]);
    assert.deepEqual((await heartbeat("b", { p: version + 1 })).commands, []);
    reader.stream.cancel();
  }));

Deno.test("a changed stage setting is sent to the pipeline's sidecars until they confirm it", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat, watch } = calls(grpc);
    await create("p");
    const { initial_assignments: [assigned] } = await register(sidecar("a", "first"));
    const version = Number(assigned?.version);
    const reader = watch("a");
    await reader.first(1);
    assert.deepEqual((await heartbeat("a", { p: version })).commands, []);

    const spec = pipeline("p");
    const stages = spec.stages.map((stage) => ({ ...stage, config: new Map([["keep", "2"]]) }));
    await grpc.plane.propose({
      type: "update_pipeline",
      spec: { ...spec, stages },
      expectedVersion: 0n,
    });
    const event = (await reader.first(2))[1]!;
    assert.equal(shown(event), "EVENT_TYPE_UPDATED p local");
    assert.ok(Number(event.assignment?.version) > version);
    const { commands: [again] } = await heartbeat("a", { p: version });
    assert.deepEqual(again?.assign, event.assignment);
    assert.deepEqual((await heartbeat("a", { p: Number(event.assignment?.version) })).commands, []);
    reader.stream.cancel();
  }));

Deno.test("a watch fails for an unknown sidecar, and ends when another endpoint takes the id", () =>
  withGrpcServer(async (grpc) => {
    const { register, watch, create } = calls(grpc);
    const unknown = await watch("a").ended;
    assert.equal(unknown.code, Code.NOT_FOUND);
    assert.match(unknown.details, /register it, then watch/);
    await create("p");
    await register(sidecar("a", "first"));
    const old = watch("a");
    await old.first(1);
    await register({ ...sidecar("a", "first"), sidecar_endpoint: "elsewhere:1" });
    const { code, details } = await old.ended;
    assert.equal(code, Code.ABORTED);
    assert.match(details, /now registered at elsewhere:1/);
  }));

Deno.test("a draining sidecar gets no new work and stays registered until it is finished", () =>
  withGrpcServer(async (grpc) => {
    const { register, create, heartbeat, leave } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    await register(sidecar("b", "second"));
    assert.deepEqual(await leave("b", true), { success: true, error: "" });
    const { commands } = await heartbeat("b");
    const drain = commands.find((command) => command.command === "drain")?.drain;
    assert.deepEqual(drain, {
      pipeline_ids: ["p"],
      timeout_ms: String(SIDECAR_LIMITS.drainTimeoutMs),
    });
    const stages = (await heartbeat("a")).commands[0]?.assign?.stages;
    assert.deepEqual(stages?.map(({ stage_id }) => stage_id), ["first-stage"]);
    await leave("b");
    assert.equal((await heartbeat("b")).acknowledged, false);
    const again = await grpc.callError(grpc.protos.sidecars.DeregisterSidecar, { sidecar_id: "b" });
    assert.equal(again.code, Code.NOT_FOUND);
  }));

Deno.test("all errors of a sidecar registration are reported with their paths", () =>
  withGrpcServer(async (grpc) => {
    const local = (
      name: string,
      type: "SERVICE_TYPE_SINK" | "SERVICE_TYPE_UNSPECIFIED",
      at: string,
    ) => ({
      service_name: name,
      service_type: type,
      local_endpoint: at,
    });
    const { code, details } = await grpc.callError(grpc.protos.sidecars.RegisterSidecar, {
      sidecar_id: "",
      pod_name: "a\nb",
      namespace: "n".repeat(REQUEST_LIMITS.idBytes + 1),
      sidecar_endpoint: "10.0.0.1",
      local_services: [
        local("s", "SERVICE_TYPE_SINK", "localhost:70000"),
        local("s", "SERVICE_TYPE_SINK", "[::1]:1"),
        local("", "SERVICE_TYPE_UNSPECIFIED", "[::zz]:1"),
        local("t", "SERVICE_TYPE_SINK", "http://t:1"),
      ],
    });
    assert.equal(code, Code.INVALID_ARGUMENT);
    assert.deepEqual(details.split("; ").map((error) => error.split(":")[0]), [
      "sidecar_id",
      "pod_name",
      "namespace",
      "sidecar_endpoint",
      "local_services[0].local_endpoint",
      "local_services[1]",
      "local_services[2].service_name",
      "local_services[2].local_endpoint",
      "local_services[2].service_type",
      "local_services[3].local_endpoint",
    ]);
    assert.equal(grpc.plane.revision, 0);
  }));

Deno.test("the number of local services is limited", () =>
  withGrpcServer(async (grpc) => {
    const { register } = calls(grpc);
    const names = Array.from({ length: SIDECAR_LIMITS.localServices }, (_, i) => `s${i}`);
    assert.equal((await register(sidecar("a", ...names))).success, true);
    const request = sidecar("a", ...names, "more");
    const { details } = await grpc.callError(grpc.protos.sidecars.RegisterSidecar, request);
    assert.match(details, /^local_services: has 257 entries, the limit is 256$/);
  }));

Deno.test("a heartbeat that is too large or has an impossible version is rejected", () =>
  withGrpcServer(async (grpc) => {
    const { Heartbeat } = grpc.protos.sidecars;
    await calls(grpc).register(sidecar("a", "first"));
    const many = (count: number) =>
      Object.fromEntries(Array.from({ length: count }, (_, i) => [`p${i}`, 1]));
    const most = SIDECAR_LIMITS.reportEntries;
    await grpc.call(Heartbeat, { sidecar_id: "a", applied: many(most) });
    const { details } = await grpc.callError(Heartbeat, {
      sidecar_id: "a",
      applied: { ...many(most + 1) },
      rejected: { big: "x".repeat(SIDECAR_LIMITS.heartbeatBytes) },
    });
    assert.match(details, /request: is \d+ bytes, the limit is \d+; applied: has 1001 entries/);
    const beyond = await grpc.callError(Heartbeat, {
      sidecar_id: "a",
      applied: { p: "18446744073709551615" },
    });
    assert.match(beyond.details, /applied\["p"\]: version 18446744073709551615 does not exist/);
  }));

Deno.test("sidecars are listed in pages, with their assignments and rejections", () =>
  withGrpcServer(async (grpc) => {
    const { ListSidecars } = grpc.protos.sidecars;
    assert.deepEqual((await grpc.call(ListSidecars, {})).sidecars, []);
    const { register, create, heartbeat } = calls(grpc);
    await create("p");
    const { initial_assignments: [assignment] } = await register(sidecar("a", "first", "second"));
    await register(sidecar("b"));
    await register(sidecar("c"));
    const version = assignment?.version ?? "";
    await heartbeat("a", { p: Number(version) });
    const page = await grpc.call(ListSidecars, { limit: 2 });
    assert.deepEqual([page.sidecars.map((one) => one.sidecar_id), page.next], [["a", "b"], "b"]);
    const [first] = page.sidecars;
    assert.deepEqual([first?.pod_name, first?.sidecar_endpoint, first?.lapsed, first?.draining], [
      "a-pod",
      "a:7000",
      false,
      false,
    ]);
    assert.deepEqual(first?.local_services, [
      {
        service_name: "first",
        service_type: "SERVICE_TYPE_TRANSFORM",
        local_endpoint: "127.0.0.1:9000",
      },
      {
        service_name: "second",
        service_type: "SERVICE_TYPE_TRANSFORM",
        local_endpoint: "127.0.0.1:9001",
      },
    ]);
    assert.deepEqual(first?.assignments, [
      { pipeline_id: "p", version, applied: version, is_local_complete: true, rejected: "" },
    ]);
    const rest = await grpc.call(ListSidecars, { limit: 2, after: page.next });
    assert.deepEqual([rest.sidecars.map((one) => one.sidecar_id), rest.next], [["c"], ""]);

    await heartbeat("a", {}, { rejected: { p: "out of memory" } });
    const { sidecars: [one] } = await grpc.call(ListSidecars, { sidecar_id: "a" });
    assert.equal(one?.assignments[0]?.rejected, "out of memory");
    await grpc.call(ListSidecars, { limit: SIDECAR_LIMITS.pageSize });
    await assert.rejects(grpc.call(ListSidecars, { limit: SIDECAR_LIMITS.pageSize + 1 }), {
      code: Code.INVALID_ARGUMENT,
      details: "limit: must be at most 100, got 101",
    });
  }));

Deno.test("ExplainStage returns the target and the reason for each sidecar", () =>
  withGrpcServer(async (grpc) => {
    const { ExplainStage } = grpc.protos.sidecars;
    const { register, create, heartbeat, enable } = calls(grpc);
    await create("p");
    await register(sidecar("a", "first"));
    await register(sidecar("b", "first", "second"));
    await register(sidecar("c", "second"));
    await register(sidecar("unrelated"));
    await heartbeat("c", {}, { service_health: [{ service_name: "second", healthy: false }] });
    const stage = { pipeline_id: "p", stage_id: "second-stage" };
    const all = await grpc.call(ExplainStage, stage);
    assert.deepEqual([all.pipeline_enabled, all.hosts, all.host_count, all.next], [
      true,
      [
        { sidecar_id: "b", hindrance: "STAGE_HINDRANCE_NONE" },
        { sidecar_id: "c", hindrance: "STAGE_HINDRANCE_UNHEALTHY" },
      ],
      2,
      "",
    ]);
    assert.ok(Number(all.revision) > 0);
    const shown = all.explanations.map(({ sidecar_id, reason, target, text }) => {
      const to = target?.local_endpoint ?? target?.remote_sidecar?.sidecar_id;
      return `${sidecar_id} ${reason} ${target?.stage_id} ${to}: ${text}`;
    });
    assert.deepEqual(shown, [
      "a STAGE_REASON_REMOTE second-stage b: the only sidecar that hosts the stage",
      "b STAGE_REASON_LOCAL second-stage 127.0.0.1:9001: the local service is healthy",
      "c STAGE_REASON_REMOTE second-stage b: the local service is unhealthy; " +
      "the only sidecar that hosts the stage",
    ]);
    const page = await grpc.call(ExplainStage, { ...stage, limit: 2 });
    assert.deepEqual([page.explanations.length, page.next], [2, "b"]);
    const rest = await grpc.call(ExplainStage, { ...stage, limit: 2, after: page.next });
    assert.deepEqual(rest.explanations, all.explanations.slice(2));

    const { explanations: [one] } = await grpc.call(ExplainStage, {
      ...stage,
      sidecar_id: "unrelated",
    });
    assert.deepEqual([one?.reason, one?.target], ["STAGE_REASON_NOT_TOUCHED", null]);
    await enable("p", false);
    const off = await grpc.call(ExplainStage, { ...stage, sidecar_id: "a" });
    assert.deepEqual([off.pipeline_enabled, off.explanations[0]?.reason], [
      false,
      "STAGE_REASON_DISABLED",
    ]);
  }));

Deno.test("ExplainStage fails for missing and unknown ids", () =>
  withGrpcServer(async (grpc) => {
    const { ExplainStage } = grpc.protos.sidecars;
    await calls(grpc).create("p");
    const cases = [
      [{ limit: SIDECAR_LIMITS.pageSize + 1 }, Code.INVALID_ARGUMENT, [
        "pipeline_id: is missing",
        "stage_id: is missing",
        "limit: must be at most 100, got 101",
      ]],
      [{ pipeline_id: "q", stage_id: "s" }, Code.NOT_FOUND, ['pipeline "q" not found']],
      [{ pipeline_id: "p", stage_id: "s" }, Code.NOT_FOUND, ['pipeline "p" has no stage "s"']],
      [{ pipeline_id: "p", stage_id: "first-stage", sidecar_id: "x" }, Code.NOT_FOUND, [
        'no sidecar has the id "x"',
      ]],
    ] as const;
    for (const [request, code, errors] of cases) {
      const details = errors.join("; ");
      await assert.rejects(grpc.call(ExplainStage, request), { code, details });
    }
  }));

Deno.test("ExplainStage limits the listed hosts but counts all", () =>
  withGrpcServer(async (grpc) => {
    const { create } = calls(grpc);
    await create("p");
    const hosts = SIDECAR_LIMITS.explainedHosts + 1;
    for (let i = 0; i < hosts; i++) {
      const { sidecar_id: sidecarId = "", sidecar_endpoint: endpoint = "" } = sidecar(`s-${i}`);
      const localServices = [{
        serviceName: "first",
        serviceType: "transform" as const,
        endpoint: "127.0.0.1:9000",
      }];
      const spec = { sidecarId, podName: "", namespace: "", endpoint, localServices };
      await grpc.plane.propose({
        type: "register_sidecar",
        sidecar: { ...spec, heartbeatInterval: 10_000 },
      });
    }
    const answer = await grpc.call(grpc.protos.sidecars.ExplainStage, {
      pipeline_id: "p",
      stage_id: "first-stage",
    });
    assert.deepEqual([answer.hosts.length, answer.host_count], [hosts - 1, hosts]);
  }));
