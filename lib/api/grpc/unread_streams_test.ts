// Streams whose messages wait in memory while their client does not read.

import assert from "node:assert/strict";
import { connect, constants } from "node:http2";
import { status as Code } from "@grpc/grpc-js";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../tests/support/grpc_server.ts";
import type { ClientMethod } from "../../../tests/support/grpc_client.ts";
import { PausableCall } from "../../../tests/support/pausable_call.ts";
import { GRPC_LIMITS } from "../../base/mod.ts";

const LOW_LIMITS = { unreadBytes: 100_000, unreadResponseBytes: 100_000, unreadCheckMs: 10 };

type Open = <In, Out>(method: ClientMethod<In, Out>) => PausableCall<In, Out>;

/** All calls that `open` returns share one connection. */
async function withLowLimits(
  unreadMs: number,
  body: (grpc: TestGrpcServer, open: Open) => Promise<void>,
): Promise<void> {
  using stack = new DisposableStack();
  stack.adopt({ ...GRPC_LIMITS }, (limits) => Object.assign(GRPC_LIMITS, limits));
  Object.assign(GRPC_LIMITS, LOW_LIMITS, { unreadMs });
  await withGrpcServer((grpc) => {
    const session = connect(`http://${grpc.server.address}`).on("error", () => {});
    stack.defer(() => session.destroy());
    return body(grpc, (method) => new PausableCall(session, method));
  });
}

/** Changes a sidecar until a paused watch has ended beside one that reads. */
async function overflowWatch(grpc: TestGrpcServer, open: Open) {
  const { WatchSidecars, RegisterSidecar } = grpc.protos.sidecars;
  const reading = open(WatchSidecars).end({});
  const paused = open(WatchSidecars).end({});
  await eventually("the watches are open", () => paused.messages.length > 0);
  paused.stream.pause();
  let count = 0;
  const change = async () => {
    count++;
    const local_services = Array.from({ length: 60 }, (_, i) => ({
      service_name: `service-${count}-${i}`.padEnd(200, "x"),
      service_type: "SERVICE_TYPE_SINK" as const,
      local_endpoint: "127.0.0.1:9000",
    }));
    await grpc.call(RegisterSidecar, { sidecar_id: "a", sidecar_endpoint: "a:1", local_services });
    await eventually("the change arrives", () => reading.messages.length === 1 + count);
  };
  while (grpc.server.counts.streams === 2) {
    assert.ok(count < 500, "the paused watch does not end");
    await change();
  }
  return { paused, change };
}

Deno.test("a watch of sidecars that is not read ends with RESOURCE_EXHAUSTED", () =>
  withLowLimits(3_600_000, async (grpc, open) => {
    const { paused } = await overflowWatch(grpc, open);
    paused.stream.resume();
    await eventually("the status arrives", () => paused.trailers !== undefined);
    assert.equal(Number(paused.trailers!["grpc-status"]), Code.RESOURCE_EXHAUSTED);
  }));

Deno.test("a stream whose status is not read is reset, and its connection continues", () =>
  withLowLimits(1, async (grpc, open) => {
    const { paused, change } = await overflowWatch(grpc, open);
    await eventually("the stream is reset", () => paused.stream.closed);
    assert.equal(paused.stream.rstCode, constants.NGHTTP2_ENHANCE_YOUR_CALM);
    await change();
  }));

Deno.test("a bidirectional stream ends with UNAVAILABLE only if its responses are not read", () =>
  withLowLimits(3_600_000, async (grpc, open) => {
    const call = open(grpc.protos.registry.Heartbeat);
    const send = (count: number) => {
      for (let i = 0; i < count; i++) {
        call.send({ service_id: "s".repeat(200), registration_id: "r" });
      }
    };
    for (let count = 100; count <= 1_000; count += 100) {
      send(100);
      await eventually("the responses arrive", () => call.messages.length === count);
    }
    call.stream.pause();
    send(2_000);
    await eventually("the stream ends", () => grpc.server.counts.streams === 0);
    call.stream.resume();
    await eventually("the status arrives", () => call.trailers !== undefined);
    assert.equal(Number(call.trailers!["grpc-status"]), Code.UNAVAILABLE);
  }));
