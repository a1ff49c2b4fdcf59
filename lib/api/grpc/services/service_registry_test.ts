import assert from "node:assert/strict";
import { Metadata, status as Code } from "@grpc/grpc-js";
import { ConveyorError, FatalError } from "../../../base/mod.ts";
import { loggerFor } from "../../../base/telemetry/logger.ts";
import { eventually, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import { NO_PROGRESS } from "../rpc/handler_context.ts";

Deno.test("a registered service is listed with all its fields", () =>
  withGrpcServer(async (grpc) => {
    const { Register, ListServices } = grpc.protos.registry;
    const sent = registerRequest("a");
    const answer = await grpc.call(Register, sent);
    assert.deepEqual(answer, {
      success: true,
      registration_id: "reg-1",
      lease_id: "lease-1",
      lease_ttl: { seconds: "1501", nanos: 500_000_000 },
      initial_credits: "0",
      revision: "1",
    });
    const { services, revision } = await grpc.call(ListServices, {});
    assert.equal(revision, "1");
    assert.deepEqual(services, [{
      identity: sent.identity,
      endpoint: sent.endpoint,
      metadata: sent.metadata,
      health: { status: "HEALTH_STATUS_HEALTHY", message: "", components: {} },
      registered_at: { seconds: "1700000000", nanos: 0 },
      last_heartbeat: null,
      assigned_partitions: [],
      joined_groups: [],
    }]);
  }));

Deno.test("timestamps keep fractions of milliseconds", () =>
  withGrpcServer(async (grpc) => {
    const { Register, ListServices } = grpc.protos.registry;
    grpc.plane.now = 1_234.5;
    await grpc.call(Register, registerRequest("a"));
    const { services } = await grpc.call(ListServices, {});
    assert.deepEqual(services[0]?.registered_at, { seconds: "1", nanos: 234_500_000 });
  }));

Deno.test("services are filtered by type, labels and health", () =>
  withGrpcServer(async (grpc) => {
    const { Register, ListServices } = grpc.protos.registry;
    await grpc.call(Register, registerRequest("a"));
    const sink = registerRequest("b");
    await grpc.call(Register, {
      ...sink,
      identity: { ...sink.identity, service_type: "SERVICE_TYPE_SINK" },
      metadata: { labels: { zone: "b" } },
    });
    const ids = async (request: Parameters<typeof ListServices.requestSerialize>[0]) =>
      (await grpc.call(ListServices, request)).services.map((one) => one.identity?.service_id);
    assert.deepEqual(await ids({}), ["a", "b"]);
    assert.deepEqual(await ids({ type_filter: "SERVICE_TYPE_SINK" }), ["b"]);
    assert.deepEqual(await ids({ label_selector: { zone: "a", tier: "gold" } }), ["a"]);
    assert.deepEqual(await ids({ label_selector: { zone: "a", tier: "tin" } }), []);

    await grpc.plane.propose({ type: "expire_lease", serviceId: "a", registrationId: "reg-1" });
    assert.deepEqual(await ids({}), ["b"]);
    assert.deepEqual(await ids({ include_unhealthy: true }), ["a", "b"]);
  }));

Deno.test("a list longer than one slice is complete and in order", () =>
  withGrpcServer(async (grpc) => {
    const { ListServices } = grpc.protos.registry;
    const ids = Array.from({ length: 2_500 }, (_, i) => `service-${String(i).padStart(5, "0")}`);
    for (const serviceId of ids) await grpc.plane.propose(registration(serviceId));
    const { services, revision } = await grpc.call(ListServices, {});
    assert.deepEqual(services.map((one) => one.identity?.service_id), ids);
    assert.equal(revision, "2500");
  }));

Deno.test("endpoints include only healthy instances", () =>
  withGrpcServer(async (grpc) => {
    const { Register, GetServiceEndpoints } = grpc.protos.registry;
    await grpc.call(Register, registerRequest("a"));
    await grpc.call(Register, registerRequest("b"));
    const request = { service_name: "orders-transform" };
    const both = await grpc.call(GetServiceEndpoints, request);
    assert.deepEqual(both.endpoints.map((one) => one.service_id), ["a", "b"]);
    assert.deepEqual(both.endpoints[0], {
      service_id: "a",
      endpoint: { host: "10.0.3.17", port: 8080, use_tls: true },
      weight: 3,
      health: "HEALTH_STATUS_HEALTHY",
      assigned_partitions: [],
    });
    await grpc.plane.propose({ type: "expire_lease", serviceId: "a", registrationId: "reg-1" });
    const one = await grpc.call(GetServiceEndpoints, request);
    assert.deepEqual(one.endpoints.map((endpoint) => endpoint.service_id), ["b"]);
    const other = await grpc.call(GetServiceEndpoints, { ...request, group_id: "others" });
    assert.deepEqual(other.endpoints, []);
  }));

Deno.test("only the current registration can be deregistered", () =>
  withGrpcServer(async (grpc) => {
    const { Register, Deregister } = grpc.protos.registry;
    const first = await grpc.call(Register, registerRequest("a"));
    const second = await grpc.call(Register, registerRequest("a"));
    const of = ({ registration_id }: { registration_id: string }) => ({
      service_id: "a",
      registration_id,
    });
    assert.equal((await grpc.callError(Deregister, of(first))).code, Code.ABORTED);
    assert.deepEqual(await grpc.call(Deregister, of(second)), {
      success: true,
      pending_records: "0",
    });
    assert.equal((await grpc.callError(Deregister, of(second))).code, Code.NOT_FOUND);
  }));

Deno.test("reads are linearizable unless the call's metadata requests stale reads", () =>
  withGrpcServer(async (grpc) => {
    const { ListServices } = grpc.protos.registry;
    const read = (value: string) => {
      const metadata = new Metadata();
      metadata.set("x-conveyor-read", value);
      return metadata;
    };
    await grpc.call(ListServices, {});
    await grpc.call(ListServices, {}, read("linearizable"));
    await grpc.call(ListServices, {}, read("stale"));
    const consistencies = grpc.plane.reads.map(({ consistency }) => consistency);
    assert.deepEqual(consistencies, ["linearizable", "linearizable", "stale"]);

    const error = await grpc.callError(ListServices, {}, read("eventual"));
    assert.equal(error.code, Code.INVALID_ARGUMENT);
    assert.match(
      error.details,
      /x-conveyor-read: must be "stale" or "linearizable", got "eventual"/,
    );
  }));

Deno.test("errors carry trailers about retries and unknown outcomes", () =>
  withGrpcServer(async (grpc) => {
    const { Register } = grpc.protos.registry;
    grpc.plane.failure = new ConveyorError("unavailable", "no leader", 150);
    const unavailable = await grpc.callError(Register, registerRequest("a"));
    assert.equal(unavailable.code, Code.UNAVAILABLE);
    assert.deepEqual(unavailable.metadata.get("retry-after-ms"), ["150"]);
    assert.deepEqual(unavailable.metadata.get("x-conveyor-outcome"), []);

    grpc.plane.failure = new ConveyorError("outcome_unknown", "the leader is gone");
    const unknown = await grpc.callError(Register, registerRequest("a"));
    assert.equal(unknown.code, Code.UNAVAILABLE);
    assert.deepEqual(unknown.metadata.get("x-conveyor-outcome"), ["unknown"]);

    grpc.plane.failure = new FatalError("disk full");
    assert.equal((await grpc.callError(Register, registerRequest("a"))).code, Code.UNAVAILABLE);
  }));

Deno.test("an unexpected error is logged and hidden from the client", async () => {
  const logged: string[] = [];
  const logger = loggerFor(
    ({ message, fields }) => logged.push(`${message} ${fields["method"]} ${fields["error"]}`),
    () => true,
    {},
  );
  await withGrpcServer(async (grpc) => {
    grpc.plane.failure = new TypeError("secret is not a function");
    const error = await grpc.callError(grpc.protos.registry.Register, registerRequest("a"));
    assert.equal(error.code, Code.INTERNAL);
    assert.equal(error.details, "internal error");
  }, { logger });
  assert.deepEqual(logged, [
    "call failed conveyor_etl.registry.ServiceRegistry/Register TypeError: secret is not a function",
  ]);
});

Deno.test("a cancelled or expired call is aborted and reported with its code", () =>
  withGrpcServer(async (grpc) => {
    const { path, requestSerialize, responseDeserialize } = grpc.protos.registry.Register;
    let open = () => {};
    grpc.plane.gate = new Promise((resolve) => open = resolve);
    const start = (deadline: number, ended = () => {}) =>
      grpc.channel.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        registerRequest("a"),
        new Metadata(),
        { deadline },
        ended,
      );
    const cancelled = start(Infinity);
    await eventually("the proposal arrives", () => grpc.plane.signals.length === 1);
    cancelled.cancel();
    await eventually("the signal is raised", () => grpc.plane.signals[0]?.aborted === true);
    // On a slow machine, the deadline may pass before the request is sent.
    for (let ms = 100; grpc.plane.signals.length < 2; ms *= 2) {
      await new Promise<void>((resolve) => start(Date.now() + ms, resolve));
    }
    await eventually("the second one too", () => grpc.plane.signals[1]?.aborted === true);
    open();
    await grpc.call(grpc.protos.registry.Register, registerRequest("b"));
    const name = "conveyor_etl.registry.ServiceRegistry/Register";
    const [first, ...late] = grpc.finishedCalls();
    assert.equal(first, `${name} CANCELLED`);
    assert.equal(late.pop(), `${name} OK`);
    // Client and server both check the deadline; if the client is first, it cancels the call.
    for (const one of late) assert.match(one, /Register (DEADLINE_EXCEEDED|CANCELLED)$/);
    assert.ok(late.length > 0);
  }));

function registration(serviceId: string) {
  return {
    type: "register",
    service: {
      serviceId,
      serviceType: "source",
      name: "",
      version: "",
      capabilities: [],
      groupId: "",
      endpoint: { host: "h", port: 1, useTls: false },
      labels: new Map(),
      recordTypes: [],
      maxConcurrentRequests: 0,
      weight: 0,
      heartbeatInterval: 10_000,
      sidecarId: "",
    },
  } as const;
}

const RECORDS_IN_FLIGHT = new Map([["a", 2 ** 53 - 1]]);

Deno.test("a graceful deregistration returns at once with the number of pending records", () => {
  const progress = {
    ...NO_PROGRESS,
    recordsInFlight: (id: string) => Promise.resolve(RECORDS_IN_FLIGHT.get(id) ?? 0),
  };
  return withGrpcServer(async (grpc) => {
    const { Register, Deregister, GetServiceEndpoints, ListServices } = grpc.protos.registry;
    await grpc.call(Register, registerRequest("a"));
    const request = { service_id: "a", graceful: true, drain_timeout: { seconds: 5 } };
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(await grpc.call(Deregister, request), {
        success: true,
        pending_records: "9007199254740991",
      });
    }
    assert.deepEqual((await grpc.call(GetServiceEndpoints, {})).endpoints, []);
    const { services } = await grpc.call(ListServices, {});
    assert.deepEqual(services[0]?.health, {
      status: "HEALTH_STATUS_DEGRADED",
      message: "draining: deregistered",
      components: {},
    });
    await grpc.call(Deregister, { service_id: "a" });
    assert.equal((await grpc.callError(Deregister, request)).code, Code.NOT_FOUND);
  }, { progress });
});
