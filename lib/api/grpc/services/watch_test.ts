import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import type { ServiceEvent__Output } from "../../../../proto/gen/conveyor_etl/registry/ServiceEvent.ts";
import {
  eventually,
  type TestGrpcServer,
  withGrpcServer,
} from "../../../../tests/support/grpc_server.ts";
import { registerRequest } from "../../../../tests/support/requests.ts";

const register = (grpc: TestGrpcServer, id: string) =>
  grpc.call(grpc.protos.registry.Register, registerRequest(id));

const format = ({ event_type, service, revision }: ServiceEvent__Output) =>
  `${revision} ${event_type.replace("EVENT_TYPE_", "")} ${service?.identity?.service_id ?? "-"}`;

Deno.test("a watch delivers the current services and then every change", () =>
  withGrpcServer(async (grpc) => {
    await register(grpc, "a");
    await register(grpc, "b");
    const watch = grpc.watch(grpc.protos.registry.WatchServices, {});
    await watch.first(2);
    await register(grpc, "a");
    await grpc.plane.propose({ type: "expire_lease", serviceId: "b", registrationId: "reg-2" });
    await grpc.call(grpc.protos.registry.Deregister, { service_id: "b" });
    assert.deepEqual((await watch.first(5)).map(format), [
      "1 ADDED a",
      "2 ADDED b",
      "3 MODIFIED a",
      "4 HEALTH_CHANGED b",
      "5 REMOVED b",
    ]);
    const [, , , lapsed] = watch.messages;
    assert.equal(lapsed?.service?.health?.status, "HEALTH_STATUS_UNHEALTHY");
  }));

Deno.test("only watches that request bookmarks get them", () =>
  withGrpcServer(async (grpc) => {
    await register(grpc, "a");
    const withBookmarks = grpc.watch(grpc.protos.registry.WatchServices, { bookmarks: true });
    const withoutBookmarks = grpc.watch(grpc.protos.registry.WatchServices, {});
    await withBookmarks.first(2);
    await withoutBookmarks.first(1);
    grpc.plane.bookmarkAll();
    await register(grpc, "b");
    assert.deepEqual((await withBookmarks.first(4)).map(format), [
      "1 ADDED a",
      "1 BOOKMARK -",
      "1 BOOKMARK -",
      "2 ADDED b",
    ]);
    assert.deepEqual((await withoutBookmarks.first(2)).map(format), ["1 ADDED a", "2 ADDED b"]);
  }));

Deno.test("a watch resumes after start_revision", () =>
  withGrpcServer(async (grpc) => {
    for (const id of ["a", "b", "c"]) await register(grpc, id);
    const watch = grpc.watch(grpc.protos.registry.WatchServices, { start_revision: 2 });
    assert.deepEqual((await watch.first(1)).map(format), ["3 ADDED c"]);
  }));

Deno.test("a service that leaves the filter of a watch is REMOVED, and ADDED when it returns", () =>
  withGrpcServer(async (grpc) => {
    const request = { label_selector: { zone: "a" } };
    const watch = grpc.watch(grpc.protos.registry.WatchServices, request);
    await eventually("the watch is open", () => grpc.plane.watchers.size === 1);
    await register(grpc, "a");
    const elsewhere = { ...registerRequest("a"), metadata: { labels: { zone: "b" } } };
    await grpc.call(grpc.protos.registry.Register, elsewhere);
    await register(grpc, "a");
    assert.deepEqual((await watch.first(3)).map(format), ["1 ADDED a", "2 REMOVED a", "3 ADDED a"]);
  }));

Deno.test("an invalid watch request is INVALID_ARGUMENT", () =>
  withGrpcServer(async (grpc) => {
    const refused = (
      request: Parameters<typeof grpc.protos.registry.WatchServices.requestSerialize>[0],
    ) => grpc.watch(grpc.protos.registry.WatchServices, request).ended;
    assert.equal((await refused({ start_revision: 7 })).code, Code.INVALID_ARGUMENT);
    assert.equal(
      (await refused({ start_revision: "18446744073709551615" })).code,
      Code.INVALID_ARGUMENT,
    );
    assert.equal((await refused({ type_filter: 9 as 1 })).code, Code.INVALID_ARGUMENT);
  }));

Deno.test("cancelling a watch removes it", () =>
  withGrpcServer(async (grpc) => {
    const { stream } = grpc.watch(grpc.protos.registry.WatchServices, {});
    await eventually("the watch is open", () => grpc.plane.watchers.size === 1);
    stream.cancel();
    await eventually("the watch is removed", () => grpc.plane.watchers.size === 0);
  }));

Deno.test("the kind of an event depends on the filter of the watch", () =>
  withGrpcServer(async (grpc) => {
    const { Register, WatchServices } = grpc.protos.registry;
    await register(grpc, "a");
    const zone = (zone: string) => grpc.watch(WatchServices, { label_selector: { zone } });
    const [all, from, to] = [grpc.watch(WatchServices, {}), zone("a"), zone("b")];
    await Promise.all([all.first(1), from.first(1)]);
    await eventually("all watches are open", () => grpc.plane.watchers.size === 3);
    await grpc.call(Register, { ...registerRequest("a"), metadata: { labels: { zone: "b" } } });
    assert.deepEqual((await all.first(2)).map(format), ["1 ADDED a", "2 MODIFIED a"]);
    assert.deepEqual((await from.first(2)).map(format), ["1 ADDED a", "2 REMOVED a"]);
    assert.deepEqual((await to.first(1)).map(format), ["2 ADDED a"]);
    assert.deepEqual(from.messages[1]?.service?.metadata?.labels, { tier: "gold", zone: "a" });
    assert.deepEqual(to.messages[0]?.service?.metadata?.labels, { zone: "b" });
  }));
