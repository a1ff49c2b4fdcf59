import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../../../tests/support/grpc_server.ts";
import { connect } from "../../../../../tests/support/grpc_client.ts";
import { registerRequest } from "../../../../../tests/support/requests.ts";
import { TIMEOUT_MS } from "../../../../../tests/support/until.ts";
import { LOAD_ADDING_METHODS } from "./admission_control.ts";
import { loadProtos } from "../protos.ts";

const watch = (grpc: TestGrpcServer) => grpc.watch(grpc.protos.registry.WatchServices, {});

Deno.test("an overloaded node rejects new load and serves heartbeats, reads and removals", async () => {
  let reason: string | undefined;
  await withGrpcServer(async (grpc) => {
    const { registry, admin, sidecars } = grpc.protos;
    const { registration_id } = await grpc.call(registry.Register, registerRequest("a"));
    reason = "disk full";
    for (
      const refused of [
        await grpc.callError(registry.Register, registerRequest("b")),
        await grpc.callError(admin.CreatePipeline, {}),
        await grpc.callError(sidecars.RegisterSidecar, {}),
        await watch(grpc).ended,
      ]
    ) {
      assert.equal(refused.code, Code.RESOURCE_EXHAUSTED);
      assert.match(refused.details, /^disk full; only heartbeats, reads and removals are served/);
    }
    const heartbeats = grpc.bidi(registry.Heartbeat);
    heartbeats.stream.write({ service_id: "a", registration_id });
    assert.equal((await heartbeats.first(1))[0]?.acknowledged, true);
    heartbeats.stream.end();
    await heartbeats.ended;
    assert.equal((await grpc.call(registry.ListServices, {})).services.length, 1);
    assert.ok((await grpc.call(registry.Deregister, { service_id: "a", registration_id })).success);
    reason = undefined;
    await grpc.call(registry.Register, registerRequest("b"));
  }, { overloadReason: () => reason });
});

Deno.test("all load-adding methods exist", () => {
  const paths = Object.values(loadProtos()).flatMap((service) =>
    Object.values(service).map((method) => (method as { path?: string }).path)
  );
  for (const path of LOAD_ADDING_METHODS) assert.ok(paths.includes(path), path);
});

Deno.test("watches beyond the limit are rejected until another ends", () =>
  withGrpcServer(async (grpc) => {
    const two = [watch(grpc), watch(grpc)];
    await eventually("both watches are open", () => grpc.plane.watchers.size === 2);
    const { code, details } = await watch(grpc).ended;
    assert.equal(code, Code.RESOURCE_EXHAUSTED);
    assert.match(details, /^limit of 2 watches reached \(grpc\.max_watches\)/);
    two[0]?.stream.cancel();
    await eventually("one watch has ended", () => grpc.plane.watchers.size === 1);
    const again = watch(grpc);
    await eventually("the new watch is open", () => grpc.plane.watchers.size === 2);
    for (const call of [two[1], again]) call?.stream.cancel();
  }, { maxWatches: 2 }));

Deno.test("connections beyond the limit are closed until another ends", () =>
  withGrpcServer(async (grpc) => {
    const { ListServices } = grpc.protos.registry;
    await grpc.call(ListServices, {}); // The first connection.
    const [hostname = "", port] = grpc.server.address.split(":");
    const second = await Deno.connect({ hostname, port: Number(port) });
    await eventually("the connection is open", () => grpc.server.counts.connections === 2);
    const third = await Deno.connect({ hostname, port: Number(port) });
    assert.equal(await third.read(new Uint8Array(9)).catch(() => null), null);
    third.close();
    const { connections, connectionsRefused } = grpc.server.counts;
    assert.deepEqual([connections, connectionsRefused], [2, 1]);
    second.close();
    await eventually("the connection is closed", () => grpc.server.counts.connections === 1);
    const client = connect(grpc.server.address);
    await new Promise<void>((resolve, reject) =>
      client.waitForReady(Date.now() + TIMEOUT_MS, (error) => error ? reject(error) : resolve())
    );
    client.close();
    await grpc.call(ListServices, {});
  }, { maxConnections: 2 }));
