import assert from "node:assert/strict";
import { health, Replica, restore } from "../fixtures_test.ts";
import type { ReadonlyServiceTable } from "./service_table.ts";

const countsOf = (services: ReadonlyServiceTable) =>
  Object.fromEntries(
    services.counts().map(({ type, health, count }) => [`${type} ${health}`, count]),
  );

/** A restored state does not have counts of 0. */
const withoutZeros = (counts: Record<string, number>) =>
  Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));

Deno.test("counts and memory size are up to date after every change", () => {
  const replica = new Replica();
  const { services } = replica.state;
  assert.equal(services.memoryBytes, 0);
  for (const id of ["a", "b", "c"]) replica.register(id);
  const bytes = services.memoryBytes;
  replica.register("a");
  assert.deepEqual(countsOf(services), { "transform healthy": 3 });
  assert.equal(services.memoryBytes, bytes);
  replica.register("a", { labels: new Map([["zone", "b".repeat(1_000)]]) });
  assert.ok(services.memoryBytes >= bytes + 1_000 && services.memoryBytes < bytes + 1_100);

  const lease = { serviceId: "a", registrationId: services.get("a")?.registrationId ?? "" };
  const other = { serviceId: "b", registrationId: services.get("b")?.registrationId ?? "" };
  replica.apply({ type: "expire_lease", ...lease });
  replica.apply({ type: "report_health", ...other, health: health("degraded") });
  const expected = { "transform healthy": 1, "transform unhealthy": 1, "transform degraded": 1 };
  assert.deepEqual(countsOf(services), expected);

  replica.apply({ type: "remove_expired_service", ...lease });
  assert.equal(countsOf(services)["transform unhealthy"], 0);
  const copy = restore(replica.state).services;
  assert.deepEqual(countsOf(copy), withoutZeros(countsOf(services)));
  assert.equal(copy.memoryBytes, services.memoryBytes);

  for (const serviceId of ["b", "c"]) {
    replica.apply({ type: "deregister", serviceId, registrationId: "" });
  }
  assert.deepEqual(withoutZeros(countsOf(services)), {});
  assert.equal(services.memoryBytes, 0);
});
