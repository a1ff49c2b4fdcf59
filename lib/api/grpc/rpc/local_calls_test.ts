import assert from "node:assert/strict";
import { eventually, withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";
import { FULL_ACCESS, type Identity } from "../../../base/auth/mod.ts";

const client = { identity: FULL_ACCESS, address: "::1" };
const viewer: Identity = { name: "ann", role: "viewer", only: [] };

Deno.test("a local call has the result and the errors of a call over the network", () =>
  withGrpcServer(async ({ server: { calls }, protos: { registry } }) => {
    const { service_id } = registerRequest("a").identity ?? {};
    const response = await calls.call(registry.Register, registerRequest("a"), client);
    assert.equal(response.success, true);
    const { services } = await calls.call(registry.ListServices, {}, client);
    assert.deepEqual(services.map(({ identity }) => identity?.service_id), [service_id]);
    await assert.rejects(calls.call(registry.Register, {}, client), {
      code: "invalid_argument",
      message: /identity.*is missing/,
    });
  }));

Deno.test("the permissions of the client apply to local calls", () =>
  withGrpcServer(async ({ server: { calls }, protos: { registry } }) => {
    const options = { ...client, identity: viewer };
    await calls.call(registry.ListServices, {}, options);
    await assert.rejects(calls.call(registry.Register, registerRequest("a"), options), {
      code: "permission_denied",
      message: /has the role viewer/,
    });
  }));

Deno.test("a local stream delivers every message, and ends when its signal is aborted", () =>
  withGrpcServer(async ({ server: { calls, counts }, protos: { registry } }) => {
    for (const id of ["a", "b", "c"]) {
      await calls.call(registry.Register, registerRequest(id), client);
    }
    const ids: (string | undefined)[] = [];
    const abort = new AbortController();
    const options = { ...client, signal: abort.signal };
    const ended = calls.stream(registry.WatchServices, {}, options, ({ service }) => {
      ids.push(service?.identity?.service_id);
    });
    await eventually("the state has arrived", () => ids.length === 3);
    assert.deepEqual(ids, ["a", "b", "c"]);
    abort.abort();
    await assert.rejects(ended, { code: "cancelled" });
    assert.equal(counts.streams, 0);
  }));

Deno.test("a stopping server ends local streams", () =>
  withGrpcServer(async ({ server, protos: { registry } }) => {
    const ended = server.calls.stream(registry.WatchServices, {}, client, () => {});
    const failed = assert.rejects(ended, { code: "unavailable", message: "the node is stopping" });
    await server.stop(100);
    await failed;
  }));
