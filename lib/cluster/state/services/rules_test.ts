import assert from "node:assert/strict";
import { ALL_SERVICES, FULL_SPEC, health, plainService, Replica } from "../fixtures_test.ts";
import { getHeartbeatCommands } from "../groups/heartbeat_commands.ts";
import { effectiveHealth } from "./filter.ts";
import { findEndpoints, getService, listServices } from "./queries.ts";

const CHANGED = { ok: true, result: { changed: true } };
const UNCHANGED = { ok: true, result: { changed: false } };

function refusal(outcome: { readonly ok: boolean; readonly code?: string }): string | undefined {
  return outcome.ok ? undefined : outcome.code;
}

Deno.test("a new service is healthy and gets ids made from the revision", () => {
  const replica = new Replica();
  replica.index = 41;
  replica.now = 5_000;
  const { outcome, event } = replica.apply({ type: "register", service: FULL_SPEC });
  const registrationId = "reg-42";
  const result = { registrationId, leaseId: "lease-42", leaseTtl: 3 * 1_500 };
  assert.deepEqual(outcome, { ok: true, result });
  const service = getService(replica.state, "enricher-1");
  assert.deepEqual(service && plainService(service), {
    ...FULL_SPEC,
    registrationId,
    registeredAt: 5_000,
    health: health("healthy"),
    leaseExpired: false,
    drain: undefined,
    resumed: false,
    ownedPartitions: [],
    modifiedRevision: 42,
  });
  assert.deepEqual(event, { kind: "added", service, previous: undefined, revision: 42 });
});

Deno.test("registering again replaces the service, with new ids and default health", () => {
  const replica = new Replica();
  const registrationId = replica.register("a");
  replica.apply({
    type: "report_health",
    serviceId: "a",
    registrationId,
    health: health("degraded", "slow"),
  });
  replica.apply({ type: "expire_lease", serviceId: "a", registrationId });
  const before = getService(replica.state, "a");
  const again = replica.register("a", { name: "other" });
  const service = getService(replica.state, "a");
  assert.equal(again, "reg-4");
  assert.equal(service?.registrationId, "reg-4");
  assert.deepEqual([service?.health, service?.leaseExpired], [health("healthy"), false]);
  assert.equal(replica.state.services.size, 1);
  const { event } = replica.apply({
    type: "register",
    service: { ...FULL_SPEC, serviceId: "a" },
  });
  assert.equal(event?.kind, "modified");
  assert.equal(event?.previous, service);
  assert.equal(before?.name, "enricher", "records are replaced, never changed");
});

Deno.test("a service is deregistered with its current registration id, or without any", () => {
  const replica = new Replica();
  const old = replica.register("a");
  const current = replica.register("a");
  const stale = replica.apply({ type: "deregister", serviceId: "a", registrationId: old });
  assert.equal(refusal(stale.outcome), "aborted");
  assert.equal(stale.event, undefined);
  const service = getService(replica.state, "a");
  const gone = replica.apply({ type: "deregister", serviceId: "a", registrationId: current });
  assert.deepEqual(gone.outcome, CHANGED);
  assert.deepEqual(gone.event, { kind: "removed", service, previous: service, revision: 4 });
  assert.equal(getService(replica.state, "a"), undefined);
  const unknown = replica.apply({ type: "deregister", serviceId: "a", registrationId: "" });
  assert.equal(refusal(unknown.outcome), "not_found");
  replica.register("b");
  const any = replica.apply({ type: "deregister", serviceId: "b", registrationId: "" });
  assert.deepEqual(any.outcome, CHANGED);
});

Deno.test("a health report that repeats the known health changes nothing", () => {
  const replica = new Replica();
  const registrationId = replica.register("a");
  const report = (health: Parameters<typeof effectiveHealth>[0]["health"]) =>
    replica.apply({ type: "report_health", serviceId: "a", registrationId, health });
  const component = { name: "db", status: "healthy", message: "" } as const;

  assert.deepEqual(report(health("healthy")).outcome, UNCHANGED);
  const degraded = report(health("degraded", "slow"));
  assert.deepEqual([degraded.outcome, degraded.event?.kind], [CHANGED, "health_changed"]);
  assert.equal(degraded.event?.previous?.health.status, "healthy");
  assert.equal(getService(replica.state, "a")?.modifiedRevision, 3);
  assert.deepEqual(report(health("degraded", "slow")).outcome, UNCHANGED);
  assert.deepEqual(report(health("degraded", "slower")).outcome, CHANGED);

  const withComponent = { ...health("healthy"), components: new Map([["db", component]]) };
  assert.deepEqual(report(withComponent).outcome, CHANGED);
  assert.deepEqual(report({ ...withComponent }).outcome, UNCHANGED);
  for (const different of [{ name: "x" }, { status: "degraded" as const }, { message: "x" }]) {
    const changed = { ...component, ...different };
    const components = new Map([["db", changed]]);
    assert.deepEqual(report({ ...withComponent, components }).outcome, CHANGED);
    assert.deepEqual(report(withComponent).outcome, CHANGED);
  }
  const otherKey = new Map([["cache", component]]);
  assert.deepEqual(report({ ...withComponent, components: otherKey }).outcome, CHANGED);
});

Deno.test("a health report of an earlier registration is aborted", () => {
  const replica = new Replica();
  const old = replica.register("a");
  replica.register("a");
  const report = { type: "report_health", health: health("unhealthy") } as const;
  const stale = replica.apply({ ...report, serviceId: "a", registrationId: old });
  assert.equal(refusal(stale.outcome), "aborted");
  const none = replica.apply({ ...report, serviceId: "a", registrationId: "" });
  assert.equal(refusal(none.outcome), "aborted");
  const unknown = replica.apply({ ...report, serviceId: "b", registrationId: old });
  assert.equal(refusal(unknown.outcome), "not_found");
  assert.equal(getService(replica.state, "a")?.health.status, "healthy");
});

Deno.test("a service with an expired lease is unhealthy until the lease is renewed", () => {
  const replica = new Replica();
  const lease = { serviceId: "a", registrationId: replica.register("a") };
  const expired = replica.apply({ type: "expire_lease", ...lease });
  assert.deepEqual([expired.outcome, expired.event?.kind], [CHANGED, "health_changed"]);
  const service = expired.event?.service;
  assert.ok(service);
  assert.deepEqual([service.health.status, effectiveHealth(service)], ["healthy", "unhealthy"]);
  const twice = replica.apply({ type: "expire_lease", ...lease });
  assert.deepEqual(twice, { outcome: UNCHANGED });

  const renewed = replica.apply({ type: "renew_lease", ...lease });
  assert.deepEqual([renewed.outcome, renewed.event?.kind], [CHANGED, "health_changed"]);
  assert.equal(renewed.event && effectiveHealth(renewed.event.service), "healthy");
  assert.deepEqual(replica.apply({ type: "renew_lease", ...lease }), { outcome: UNCHANGED });
});

Deno.test("health reported while the lease was expired applies after the renewal", () => {
  const replica = new Replica();
  const lease = { serviceId: "a", registrationId: replica.register("a") };
  replica.apply({ type: "expire_lease", ...lease });
  const report = replica.apply({ type: "report_health", ...lease, health: health("degraded") });
  assert.equal(report.event && effectiveHealth(report.event.service), "unhealthy");
  const renewed = replica.apply({ type: "renew_lease", ...lease });
  assert.equal(renewed.event && effectiveHealth(renewed.event.service), "degraded");
});

Deno.test("a service is removed only if its lease is still expired", () => {
  const replica = new Replica();
  const lease = { serviceId: "a", registrationId: replica.register("a") };
  assert.deepEqual(replica.apply({ type: "remove_expired_service", ...lease }), {
    outcome: UNCHANGED,
  });
  replica.apply({ type: "expire_lease", ...lease });
  replica.apply({ type: "renew_lease", ...lease });
  assert.deepEqual(replica.apply({ type: "remove_expired_service", ...lease }), {
    outcome: UNCHANGED,
  });
  replica.apply({ type: "expire_lease", ...lease });
  const ended = replica.apply({ type: "remove_expired_service", ...lease });
  assert.deepEqual([ended.outcome, ended.event?.kind], [CHANGED, "removed"]);
  assert.equal(replica.state.services.size, 0);
});

Deno.test("lease commands for an earlier registration change nothing", () => {
  const replica = new Replica();
  const old = replica.register("a");
  replica.register("a");
  for (const type of ["expire_lease", "renew_lease", "remove_expired_service"] as const) {
    for (const serviceId of ["a", "unknown"]) {
      const applied = replica.apply({ type, serviceId, registrationId: old });
      assert.deepEqual(applied, { outcome: UNCHANGED });
    }
  }
  const [service] = listServices(replica.state, ALL_SERVICES);
  assert.equal(service?.leaseExpired, false);
});

const DRAIN = { type: "drain_service", serviceId: "a", reason: "leaves", timeout: 5_000 } as const;

Deno.test("a draining service is no endpoint, keeps its lease, and is removed at the end", () => {
  const replica = new Replica();
  const old = replica.register("a");
  const registrationId = replica.register("a");
  const unknown = replica.apply({ ...DRAIN, serviceId: "b", registrationId: "" });
  assert.equal(refusal(unknown.outcome), "not_found");
  assert.equal(refusal(replica.apply({ ...DRAIN, registrationId: old }).outcome), "aborted");
  const key = { serviceId: "a", registrationId };
  assert.deepEqual(replica.apply({ type: "end_drain", ...key }).outcome, UNCHANGED);
  const { event } = replica.apply({ ...DRAIN, registrationId });
  assert.deepEqual([event?.kind, event?.service.drain], [
    "health_changed",
    { reason: "leaves", timeout: 5_000 },
  ]);
  assert.deepEqual(findEndpoints(replica.state, { name: "", groupId: "" }), []);
  assert.equal(effectiveHealth(event!.service), "degraded");
  const again = replica.apply({ ...DRAIN, registrationId: "", timeout: 1 });
  assert.deepEqual([again.outcome, again.event], [UNCHANGED, undefined]);
  replica.apply({ type: "report_health", ...key, health: health("unhealthy") });
  assert.equal(effectiveHealth(getService(replica.state, "a")!), "unhealthy");
  replica.apply({ type: "expire_lease", ...key });
  replica.apply({ type: "renew_lease", ...key });
  assert.equal(getService(replica.state, "a")?.drain?.timeout, 5_000);
  const fenced = replica.apply({ type: "end_drain", serviceId: "a", registrationId: old });
  assert.deepEqual(fenced.outcome, UNCHANGED);
  const gone = replica.apply({ type: "end_drain", ...key });
  assert.deepEqual([gone.outcome, gone.event?.kind], [CHANGED, "removed"]);
  assert.deepEqual(replica.apply({ type: "end_drain", ...key }).outcome, UNCHANGED);
});

Deno.test("registering again cancels a drain, and heartbeat replies say so", () => {
  const replica = new Replica();
  const service = () => getService(replica.state, "a")!;
  const pendingCommands = () =>
    getHeartbeatCommands(replica.state, service())?.commands.map(({ type }) => type);
  const drained = replica.register("a");
  assert.equal(pendingCommands(), undefined);
  replica.apply({ ...DRAIN, registrationId: "" });
  assert.deepEqual(pendingCommands(), ["drain"]);
  for (let i = 0; i < 2; i++) {
    replica.register("a");
    assert.equal(service().drain, undefined);
    assert.deepEqual(pendingCommands(), ["resume"]);
  }
  replica.apply({ type: "end_drain", serviceId: "a", registrationId: drained });
  assert.equal(findEndpoints(replica.state, { name: "", groupId: "" }).length, 1);
});
