import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { connect } from "node:http2";
import { Metadata, status as Code } from "@grpc/grpc-js";
import { systemClock, systemTimers } from "../../base/system.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../tests/support/grpc_server.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { registerRequest } from "../../../tests/support/requests.ts";
import { TIMEOUT_MS, withTimeout } from "../../../tests/support/until.ts";
import { startGrpcServer } from "./mod.ts";

Deno.test("starting on a port in use fails", () =>
  withGrpcServer(async ({ server, records }) => {
    const second = startGrpcServer({
      listenAddr: server.address,
      settings: { maxMessageSize: 1 << 20, keepaliveIntervalSecs: 30 },
      version: "",
      plane: new MemoryPlane(),
      intake: records.pushes,
      logger: silentLogger(),
      clock: systemClock,
      timers: systemTimers,
    });
    await assert.rejects(second, {
      message:
        `cannot listen on ${server.address}: the port is in use; stop the other process, or set another --listen-addr`,
    });
  }));

Deno.test("stopping the server finishes calls, ends streams and rejects new calls", () =>
  withGrpcServer(async (grpc) => {
    const { Register, WatchServices, Heartbeat } = grpc.protos.registry;
    const watch = grpc.watch(WatchServices, { bookmarks: true });
    const heartbeats = grpc.bidi(Heartbeat);
    heartbeats.stream.write({ service_id: "a", registration_id: "r" });
    await Promise.all([watch.first(1), heartbeats.first(1)]);
    let release = () => {};
    grpc.plane.gate = new Promise((resolve) => release = resolve);
    const running = grpc.call(Register, registerRequest("a"));
    await eventually("the call runs", () => grpc.plane.signals.length === 1);

    const stopped = grpc.server.stop(10_000);
    for (const { ended } of [watch, heartbeats]) {
      const { code, details } = await ended;
      assert.equal(code, Code.UNAVAILABLE);
      assert.equal(details, "the node is stopping");
    }
    release();
    assert.equal((await running).success, true);
    await stopped;
    assert.equal((await grpc.callError(Register, registerRequest("b"))).code, Code.UNAVAILABLE);
  }));

Deno.test("stopping the server aborts calls after the grace period", () =>
  withGrpcServer(async (grpc) => {
    let release = () => {};
    grpc.plane.gate = new Promise((resolve) => release = resolve);
    const stuck = grpc.callError(grpc.protos.registry.Register, registerRequest("a"));
    await eventually("the call runs", () => grpc.plane.signals.length === 1);
    await grpc.server.stop(50);
    assert.notEqual((await stuck).code, Code.OK);
    await eventually("its signal is aborted", () => grpc.plane.signals[0]?.aborted === true);
    release();
  }));

Deno.test("idle connections do not delay a stop", () =>
  withGrpcServer(async (grpc) => {
    const client = grpc.connect();
    await new Promise<void>((resolve) =>
      client.waitForReady(Date.now() + TIMEOUT_MS, () => resolve())
    );
    await withTimeout("the stop", grpc.server.stop(600_000));
    client.close();
  }));

/** Sends a request with this content type and returns its HTTP status. */
function httpStatus(grpc: TestGrpcServer, type: string | undefined): Promise<number | undefined> {
  const session = connect(`http://${grpc.server.address}`);
  const stream = session.request({
    ":method": "POST",
    ":path": grpc.protos.registry.Register.path,
    ...(type === undefined ? {} : { "content-type": type }),
  });
  const status = new Promise<number | undefined>((resolve, reject) => {
    stream.once("response", (headers) => resolve(headers[":status"])).once("error", reject);
  });
  stream.resume().end(Buffer.alloc(5));
  return withTimeout("an answer", status).finally(() => session.destroy());
}

Deno.test("requests that are not gRPC get HTTP status 415", () =>
  withGrpcServer(async (grpc) => {
    for (const type of [undefined, "", "application/json", "text/html"]) {
      assert.equal(await httpStatus(grpc, type), 415, `${type}`);
    }
    assert.equal(await httpStatus(grpc, "application/grpc"), 200);
    assert.equal(await httpStatus(grpc, "application/grpc+proto"), 200);
  }));

/** Calls `Check` of grpc.health.v1 and returns the bytes of the response. */
async function health(grpc: TestGrpcServer, service: string): Promise<string> {
  const name = Buffer.from(service);
  const request = service === "" ? [] : [0x0a, name.length, ...name];
  const answer = await grpc.call({
    path: "/grpc.health.v1.Health/Check",
    requestSerialize: (bytes: number[]) => Buffer.from(bytes),
    responseDeserialize: (bytes: Buffer) => bytes,
  }, request);
  return answer.join();
}

const [SERVING, NOT_SERVING] = ["8,1", "8,2"];

Deno.test("the health service reports the server and each of its services", () =>
  withGrpcServer(async (grpc) => {
    const names = [
      "",
      "conveyor_etl.registry.ServiceRegistry",
      "conveyor_etl.router.RouterAdmin",
      "grpc.health.v1.Health",
    ];
    for (const name of names) assert.equal(await health(grpc, name), SERVING, name);
    grpc.server.setServing(false);
    for (const name of names) assert.equal(await health(grpc, name), NOT_SERVING, name);
    await assert.rejects(health(grpc, "unknown"), { code: Code.NOT_FOUND });
    assert.equal(grpc.finishedCalls().at(-1), "grpc.health.v1.Health/Check NOT_FOUND");
  }));

Deno.test("a health watch reports NOT_SERVING on a stop and then ends", () =>
  withGrpcServer(async (grpc) => {
    const watch = grpc.watch({
      path: "/grpc.health.v1.Health/Watch",
      requestSerialize: grpc.protos.registry.ListServices.requestSerialize,
      responseDeserialize: (value: Uint8Array) => value.join(),
    }, {});
    await watch.first(1);
    await grpc.server.stop(10_000);
    const { messages, code } = await watch.ended;
    assert.deepEqual(messages, [SERVING, NOT_SERVING]);
    assert.equal(code, Code.UNAVAILABLE);
  }));

Deno.test("GetClusterStatus returns the control plane's status and the program version", () =>
  withGrpcServer(async (grpc) => {
    await grpc.call(grpc.protos.registry.Register, registerRequest("a"));
    const status = await grpc.call(grpc.protos.admin.GetClusterStatus, {});
    assert.deepEqual(status, {
      node_id: "1",
      leader_id: "1",
      next_node_id: "2",
      term: "1",
      commit_index: "1",
      applied_index: "1",
      nodes: [{
        node_id: "1",
        address: "127.0.0.1:50052",
        role: "NODE_ROLE_LEADER",
        healthy: true,
        match_index: "1",
        last_contact: { seconds: "1700000000", nanos: 0 },
        version: "",
        partitions_owned: 0,
        is_worker: false,
        memory_bytes: "0",
        disk_free_bytes: "0",
        disk_total_bytes: "0",
        http_url: "",
        dead_letters: "0",
      }],
      health: "CLUSTER_HEALTH_HEALTHY",
      revision: "1",
      version: "1.2.3",
      cluster_id: "",
      warnings: [],
      held: [],
      is_insecure: false,
      feature_version: 1,
    });
  }));

Deno.test("every call is reported once, with its duration", () =>
  withGrpcServer(async (grpc) => {
    const { Register } = grpc.protos.registry;
    await grpc.call(Register, registerRequest("a"));
    await grpc.callError(Register, {});
    await grpc.call(grpc.protos.registry.ListServices, {}, new Metadata());
    const name = "conveyor_etl.registry.ServiceRegistry";
    assert.deepEqual(grpc.finishedCalls(), [
      `${name}/Register OK`,
      `${name}/Register INVALID_ARGUMENT`,
      `${name}/ListServices OK`,
    ]);
    for (const { seconds } of grpc.reports) assert.ok(seconds >= 0 && seconds < 1_000);
  }));
