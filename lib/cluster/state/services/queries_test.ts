import assert from "node:assert/strict";
import { ALL_SERVICES, health, Replica } from "../fixtures_test.ts";
import { findEndpoints, listServices } from "./queries.ts";
import type { Service } from "./service.ts";

function ids(services: readonly Service[]): string[] {
  return services.map((service) => service.serviceId);
}

Deno.test("services are listed in code-unit order of their ids", () => {
  const replica = new Replica();
  const inOrder = ["", "10", "9", "B", "a", "ab", "b", "\u00e4", "\ud83d\ude00", "\uff21"];
  for (const id of inOrder.toReversed()) replica.register(id);
  assert.deepEqual(ids(listServices(replica.state, ALL_SERVICES)), inOrder);
  replica.apply({ type: "deregister", serviceId: "a", registrationId: "" });
  replica.register("9", { name: "other" });
  const rest = inOrder.filter((id) => id !== "a");
  assert.deepEqual(ids(listServices(replica.state, ALL_SERVICES)), rest);
});

Deno.test("a filter matches type, all labels, and health", () => {
  const replica = new Replica();
  const labels = new Map([["env", "prod"], ["__proto__", "x"]]);
  replica.register("plain");
  replica.register("labelled", { labels, serviceType: "sink" });
  const expired = replica.register("expired", { labels });
  replica.apply({ type: "expire_lease", serviceId: "expired", registrationId: expired });
  const unhealthy = replica.register("unhealthy");
  const report = {
    type: "report_health",
    serviceId: "unhealthy",
    registrationId: unhealthy,
  } as const;
  replica.apply({ ...report, health: health("unhealthy") });
  const slow = replica.register("slow");
  const degraded = { type: "report_health", serviceId: "slow", registrationId: slow } as const;
  replica.apply({ ...degraded, health: health("degraded") });

  const list = (filter: Partial<typeof ALL_SERVICES>) =>
    ids(listServices(replica.state, { ...ALL_SERVICES, ...filter }));
  assert.deepEqual(list({}), ["expired", "labelled", "plain", "slow", "unhealthy"]);
  assert.deepEqual(list({ includeUnhealthy: false }), ["labelled", "plain", "slow"]);
  assert.deepEqual(list({ type: "sink" }), ["labelled"]);
  assert.deepEqual(list({ labels }), ["expired", "labelled"]);
  assert.deepEqual(list({ labels: new Map([["env", "test"]]) }), []);
  assert.deepEqual(list({ labels: new Map([["toString", ""]]) }), []);
  assert.deepEqual(list({ labels, type: "sink", includeUnhealthy: false }), ["labelled"]);
});

Deno.test("endpoints are healthy services, optionally of one name, type and group", () => {
  const replica = new Replica();
  replica.register("c", { groupId: "g" });
  replica.register("b", { serviceType: "sink" });
  replica.register("a");
  replica.register("d", { name: "other" });
  const slow = replica.register("e");
  const report = { type: "report_health", serviceId: "e", registrationId: slow } as const;
  replica.apply({ ...report, health: health("degraded") });
  const expired = replica.register("f");
  replica.apply({ type: "expire_lease", serviceId: "f", registrationId: expired });

  const query = { name: "enricher", groupId: "" };
  assert.deepEqual(ids(findEndpoints(replica.state, query)), ["a", "b", "c"]);
  assert.deepEqual(ids(findEndpoints(replica.state, { ...query, type: "sink" })), ["b"]);
  assert.deepEqual(ids(findEndpoints(replica.state, { ...query, groupId: "g" })), ["c"]);
  assert.deepEqual(ids(findEndpoints(replica.state, { ...query, name: "unknown" })), []);
  assert.deepEqual(ids(findEndpoints(replica.state, { ...query, name: "" })), ["a", "b", "c", "d"]);
});

Deno.test("endpoints by name are up to date after renames and removals", () => {
  const replica = new Replica();
  const named = (name: string) => ids(findEndpoints(replica.state, { name, groupId: "" }));
  replica.register("a", { name: "one" });
  replica.register("b", { name: "one" });
  replica.register("a", { name: "two" });
  // Directly before and after "one" in the order of names.
  replica.register("c", { name: "one\0" });
  replica.register("d", { name: "on" });
  assert.deepEqual([named("one"), named("two")], [["b"], ["a"]]);
  replica.register("a", { name: "one" });
  assert.deepEqual([named("one"), named("two")], [["a", "b"], []]);
  for (const serviceId of ["a", "b"]) {
    replica.apply({ type: "deregister", serviceId, registrationId: "" });
  }
  assert.deepEqual(named("one"), []);
});
