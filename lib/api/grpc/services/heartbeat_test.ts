import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { ConveyorError, GRPC_LIMITS } from "../../../base/mod.ts";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import { setTimeout as sleep } from "node:timers/promises";

const METHOD = "conveyor_etl.registry.ServiceRegistry/Heartbeat";

async function register(grpc: TestGrpcServer, id: string): Promise<string> {
  return (await grpc.call(grpc.protos.registry.Register, registerRequest(id))).registration_id;
}

Deno.test("each heartbeat is answered once, in order, with its service id", () =>
  withGrpcServer(async (grpc) => {
    const a = await register(grpc, "a");
    const b = await register(grpc, "b");
    const { stream, ended } = grpc.bidi(grpc.protos.registry.Heartbeat);
    stream.write({ service_id: "a", registration_id: a });
    stream.write({ service_id: "b", registration_id: b });
    stream.write({ service_id: "a", registration_id: "outdated" });
    stream.write({ service_id: "unknown", registration_id: b });
    stream.end();
    const { messages, code } = await ended;
    assert.equal(code, Code.OK);
    const seen = messages.map((answer) => [
      answer.service_id,
      answer.acknowledged,
      answer.next_heartbeat_deadline?.seconds,
    ]);
    assert.deepEqual(seen, [["a", true, "1501"], ["b", true, "1501"], ["a", false, "0"], [
      "unknown",
      false,
      "0",
    ]]);
    const { services } = await grpc.call(grpc.protos.registry.ListServices, {});
    assert.deepEqual(services[0]?.last_heartbeat, { seconds: "1700000000", nanos: 0 });
  }));

Deno.test("heartbeats that arrive during processing form a batch, up to a limit", () =>
  withGrpcServer(async (grpc) => {
    const id = await register(grpc, "a");
    let open = () => {};
    grpc.plane.gate = new Promise((resolve) => open = resolve);
    const { stream, ended } = grpc.bidi(grpc.protos.registry.Heartbeat);
    const count = GRPC_LIMITS.pendingHeartbeats * 3;
    for (let i = 0; i < count; i++) stream.write({ service_id: `${i}`, registration_id: id });
    stream.end();
    await eventually("the first heartbeat arrives", () => grpc.plane.heartbeatBatches.length === 1);
    // There is no event for "the server has paused the stream", so wait for a while.
    await sleep(1_000);
    open();
    const { messages, code } = await ended;
    assert.equal(code, Code.OK);
    assert.deepEqual(
      messages.map((answer) => answer.service_id),
      Array.from({ length: count }, (_, i) => `${i}`),
    );
    assert.ok(
      grpc.plane.heartbeatBatches.length < count / 2,
      `${grpc.plane.heartbeatBatches.length} batches`,
    );
    assert.ok(grpc.plane.heartbeatBatches.every((size) => size <= GRPC_LIMITS.pendingHeartbeats));
  }));

Deno.test("an invalid heartbeat ends the stream after earlier heartbeats are processed", () =>
  withGrpcServer(async (grpc) => {
    const id = await register(grpc, "a");
    let open = () => {};
    grpc.plane.gate = new Promise((resolve) => open = resolve);
    const { stream, ended } = grpc.bidi(grpc.protos.registry.Heartbeat);
    stream.write({ service_id: "a", registration_id: id });
    stream.write({ service_id: "a", registration_id: id });
    stream.write({ service_id: "" });
    stream.write({ service_id: "a", registration_id: id });
    await eventually("the first heartbeat arrives", () => grpc.plane.heartbeatBatches.length === 1);
    open();
    const { code, details } = await ended;
    assert.equal(code, Code.INVALID_ARGUMENT);
    assert.equal(details, "service_id: is missing");
    // The responses are sent too, but a grpc-js client drops unread messages on a status.
    assert.equal(grpc.plane.heartbeatBatches.reduce((sum, size) => sum + size, 0), 2);
  }));

Deno.test("a control plane error ends the heartbeat stream", () =>
  withGrpcServer(async (grpc) => {
    const { stream, ended } = grpc.bidi(grpc.protos.registry.Heartbeat);
    grpc.plane.failure = new ConveyorError("unavailable", "no leader");
    stream.write({ service_id: "a", registration_id: "r" });
    const { code, details } = await ended;
    assert.equal(code, Code.UNAVAILABLE);
    assert.equal(details, "no leader");
  }));

Deno.test("pending heartbeats of a cancelled stream are dropped", () =>
  withGrpcServer(async (grpc) => {
    let open = () => {};
    grpc.plane.gate = new Promise((resolve) => open = resolve);
    const { stream } = grpc.bidi(grpc.protos.registry.Heartbeat);
    for (let i = 0; i < 10; i++) stream.write({ service_id: `${i}` });
    await eventually("the first heartbeat arrives", () => grpc.plane.heartbeatBatches.length === 1);
    stream.cancel();
    await eventually("the call ends", () => grpc.reports.length === 1);
    open();
    await grpc.call(grpc.protos.registry.ListServices, {});
    assert.equal(grpc.plane.heartbeatBatches.length, 1);
    assert.equal(grpc.finishedCalls()[0], `${METHOD} CANCELLED`);
  }));

Deno.test("a heartbeat response carries the commands for the service", () =>
  withGrpcServer(async (grpc) => {
    const a = await register(grpc, "a");
    grpc.plane.pendingCommands.set("a", {
      commands: [
        { type: "drain", reason: "maintenance", timeout: 1_500 },
        { type: "resume" },
        { type: "revoke", groupId: "g", partitions: [1, 2], generation: 3 },
        { type: "assign", groupId: "h", partitions: [0], generation: 4, all: [0, 5] },
      ],
      generations: new Map([["g", 3], ["h", 4]]),
    });
    const { stream, ended } = grpc.bidi(grpc.protos.registry.Heartbeat);
    stream.write({ service_id: "a", registration_id: a });
    stream.end();
    const [answer] = (await ended).messages;
    assert.deepEqual(answer?.generations, { g: "3", h: "4" });
    assert.deepEqual(answer?.commands.map(({ command }) => command), [
      "drain",
      "resume",
      "revoke",
      "assign",
    ]);
    const [drain, , revoke, assign] = answer?.commands ?? [];
    assert.deepEqual(drain?.drain, {
      reason: "maintenance",
      timeout: { seconds: "1", nanos: 500_000_000 },
    });
    assert.deepEqual(revoke?.revoke, { group_id: "g", partitions: [1, 2], generation: "3" });
    assert.deepEqual(assign?.assign, {
      group_id: "h",
      partitions: [0, 5],
      generation: "4",
      all: [0, 5],
    });
  }));

Deno.test("a heartbeat acknowledges the commands delivered on its own stream only", () =>
  withGrpcServer(async (grpc) => {
    const a = await register(grpc, "a");
    const heartbeat = { service_id: "a", registration_id: a };
    grpc.plane.pendingCommands.set("a", {
      commands: [
        { type: "revoke", groupId: "g", partitions: [1], generation: 3 },
        { type: "assign", groupId: "g", partitions: [2], generation: 4, all: [2] },
      ],
      generations: new Map([["g", 4]]),
    });
    const first = grpc.bidi(grpc.protos.registry.Heartbeat);
    const exchange = async (groups: Record<string, number> = {}) => {
      first.stream.write({ ...heartbeat, groups });
      await first.first(first.messages.length + 1);
    };
    await exchange();
    const second = grpc.bidi(grpc.protos.registry.Heartbeat);
    second.stream.write(heartbeat);
    second.stream.end();
    await second.ended;
    await exchange();
    await exchange({ g: 3 });
    grpc.plane.pendingCommands.clear();
    await exchange();
    await exchange();
    first.stream.end();
    await first.ended;
    assert.deepEqual(grpc.plane.heartbeats.map(({ groups }) => groups?.get("g")), [
      undefined,
      undefined,
      4,
      3,
      4,
      undefined,
    ]);
  }));
