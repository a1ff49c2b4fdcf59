import assert from "node:assert/strict";
import { ConveyorError } from "../../../base/mod.ts";
import type { Command, ServiceHealth, ServiceSpec } from "../../state/mod.ts";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { sleep } from "../../../base/wait.ts";
import { health, Outcome, Replica } from "../fixtures_test.ts";
import { LeaseManager } from "./lease_manager.ts";

const INTERVAL = 1_000;
const TTL = 3 * INTERVAL;
/** Leases are checked every 250 ms, in buckets of 250 ms. */
const SLACK = 750;

/** Applies proposals after `delay`, or rejects them if `fails` is set. */
class Leader {
  readonly time = new VirtualTime();
  readonly replica = new Replica();
  readonly proposed: string[] = [];
  readonly events: string[] = [];
  delay = 0;
  fails = false;
  pending = 0;
  maxPending = 0;
  confirmed: Promise<void> = Promise.resolve();
  readonly manager = new LeaseManager({
    applier: this.replica,
    clock: this.time,
    timers: this.time,
    propose: (command) => this.propose(command),
    confirmLeadership: () => this.confirmed,
    intervalMs: 100,
    logger: { warn: () => {} },
  });

  register(id: string, heartbeatInterval = INTERVAL, rest: Partial<ServiceSpec> = {}): string {
    const { event } = this.replica.apply({
      type: "register",
      service: { ...SPEC, serviceId: id, heartbeatInterval, ...rest },
    });
    this.manager.onEvent(event!);
    return event!.service.registrationId;
  }

  async propose(command: Command): Promise<unknown> {
    this.proposed.push(command.type);
    this.maxPending = Math.max(this.maxPending, ++this.pending);
    if (this.delay > 0) await sleep(this.time, this.delay);
    else await undefined;
    this.pending--;
    if (this.fails) throw new ConveyorError("unavailable", "not now");
    const { outcome, event } = this.replica.apply(command);
    if (event === undefined) return outcome;
    this.events.push(`${this.time.monotonic()} ${event.kind} ${event.service.serviceId}`);
    this.manager.onEvent(event);
    return outcome;
  }

  async heartbeat(
    serviceId: string,
    registrationId: string,
    health?: ServiceHealth,
    activeRequests?: number,
  ) {
    const requests = activeRequests === undefined ? {} : { activeRequests };
    const heartbeat = { serviceId, registrationId, ...(health && { health }), ...requests };
    return (await this.manager.heartbeat([heartbeat]))?.[0];
  }

  drain(serviceId: string, timeout: number): Promise<unknown> {
    return this.propose({
      type: "drain_service",
      serviceId,
      registrationId: "",
      reason: "deregistered",
      timeout,
    });
  }

  /** The commands in the result of a heartbeat; for drains with the remaining time. */
  async pendingCommands(serviceId: string, registrationId: string, activeRequests?: number) {
    const result = await this.heartbeat(serviceId, registrationId, undefined, activeRequests);
    return result?.pendingCommands?.commands.map((command) =>
      command.type === "drain" ? `drain ${command.timeout}` : command.type
    );
  }

  healthOf(id: string): string {
    const service = this.replica.state.services.get(id);
    if (service === undefined) return "removed";
    return service.leaseExpired ? "expired" : service.health.status;
  }
}

const SPEC = {
  serviceType: "source" as const,
  name: "n",
  version: "",
  capabilities: [],
  groupId: "",
  endpoint: { host: "h", port: 1, useTls: false },
  labels: new Map<string, string>(),
  recordTypes: [],
  maxConcurrentRequests: 0,
  weight: 0,
  sidecarId: "",
};

function startLeader(): Leader {
  const leader = new Leader();
  leader.manager.start();
  return leader;
}

Deno.test("without heartbeats a service is unhealthy after its TTL and removed after another TTL", async () => {
  const leader = startLeader();
  leader.register("a");
  await leader.time.advance(TTL - 1);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(SLACK);
  assert.equal(leader.healthOf("a"), "expired");
  const expiredAt = Number(leader.events[0]!.split(" ")[0]);
  await leader.time.advance(expiredAt + TTL - 1 - leader.time.monotonic());
  assert.equal(leader.healthOf("a"), "expired");
  await leader.time.advance(SLACK);
  assert.equal(leader.healthOf("a"), "removed");
  assert.deepEqual(leader.events.map((event) => event.split(" ")[1]), [
    "health_changed",
    "removed",
  ]);
  await leader.time.advance(10 * TTL);
  assert.equal(leader.events.length, 2);
  leader.manager.stop();
});

Deno.test("the TTL is three heartbeat intervals of the service", async () => {
  const leader = startLeader();
  leader.register("short", 1_000);
  leader.register("long", 600_000);
  await leader.time.advance(1_790_000);
  assert.equal(leader.healthOf("long"), "healthy");
  assert.equal(leader.healthOf("short"), "removed");
  await leader.time.advance(10_000 + SLACK);
  assert.equal(leader.healthOf("long"), "expired");
  leader.manager.stop();
});

Deno.test("a heartbeat renews the lease and returns the remaining TTL", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  for (let i = 0; i < 20; i++) {
    await leader.time.advance(TTL - 10);
    const result = await leader.heartbeat("a", registration);
    assert.deepEqual(result, { serviceId: "a", acknowledged: true, remainingTtlMs: TTL });
  }
  assert.deepEqual(leader.proposed, [], "heartbeats are not replicated");
  assert.equal(
    leader.manager.lastHeartbeat({ serviceId: "a", registrationId: registration }),
    leader.time.wall(),
  );
  leader.manager.stop();
});

Deno.test("a heartbeat makes a service with an expired lease healthy again", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.time.advance(TTL + SLACK);
  assert.equal(leader.healthOf("a"), "expired");
  assert.equal((await leader.heartbeat("a", registration))?.acknowledged, true);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(TTL - 10);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(SLACK);
  assert.equal(leader.healthOf("a"), "expired");
  leader.manager.stop();
});

Deno.test("a heartbeat while the expiry is in the log renews the lease as soon as it is applied", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  leader.delay = 400;
  await leader.time.until(() => leader.proposed.length === 1);
  assert.equal((await leader.heartbeat("a", registration))?.acknowledged, true);
  await leader.time.advance(1_000);
  assert.deepEqual(leader.proposed, ["expire_lease", "renew_lease"]);
  assert.equal(leader.healthOf("a"), "healthy");
  leader.manager.stop();
});

Deno.test("the next heartbeat repeats a failed renewal", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.time.advance(TTL + SLACK);
  leader.fails = true;
  assert.equal((await leader.heartbeat("a", registration))?.acknowledged, true);
  assert.equal(leader.healthOf("a"), "expired");
  leader.fails = false;
  await leader.heartbeat("a", registration);
  assert.equal(leader.healthOf("a"), "healthy");
  leader.manager.stop();
});

Deno.test("a failed expiry is retried", async () => {
  const leader = startLeader();
  leader.register("a");
  leader.fails = true;
  await leader.time.advance(TTL + SLACK);
  assert.equal(leader.healthOf("a"), "healthy");
  leader.fails = false;
  await leader.time.advance(2_000);
  assert.equal(leader.healthOf("a"), "expired");
  leader.manager.stop();
});

Deno.test("a new leader grants every lease a full TTL", async () => {
  const leader = new Leader();
  leader.register("healthy");
  leader.register("expired");
  leader.replica.apply({ type: "expire_lease", serviceId: "expired", registrationId: "reg-2" });
  await leader.time.advance(100 * TTL);
  leader.manager.start();
  const startedAt = leader.time.monotonic();
  await leader.time.advance(TTL - 1);
  assert.deepEqual(["healthy", "expired"].map((id) => leader.healthOf(id)), ["healthy", "expired"]);
  await leader.time.advance(SLACK);
  assert.deepEqual(["healthy", "expired"].map((id) => leader.healthOf(id)), ["expired", "removed"]);
  assert.ok(leader.events.every((event) => Number(event.split(" ")[0]) >= startedAt + TTL));
  leader.manager.stop();
});

Deno.test("a second start has no effect, and a restart grants full TTLs", async () => {
  const leader = startLeader();
  leader.register("a");
  await leader.time.advance(TTL - 100);
  leader.manager.start();
  await leader.time.advance(100 + SLACK);
  assert.equal(leader.healthOf("a"), "expired");
  leader.manager.stop();
  leader.manager.start();
  await leader.time.advance(TTL - 1);
  assert.equal(leader.healthOf("a"), "expired");
  await leader.time.advance(SLACK);
  assert.equal(leader.healthOf("a"), "removed");
  leader.manager.stop();
});

Deno.test("a follower manages no leases and acknowledges no heartbeats", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  leader.manager.stop();
  assert.equal(leader.time.next, undefined, "no timer is left");
  assert.equal(await leader.heartbeat("a", registration), undefined);
  assert.equal(
    leader.manager.lastHeartbeat({ serviceId: "a", registrationId: registration }),
    undefined,
  );
  await leader.time.advance(10 * TTL);
  assert.deepEqual(leader.proposed, []);
});

Deno.test("a pause of the process does not expire leases", async () => {
  const leader = startLeader();
  leader.register("a");
  await leader.time.advance(TTL - 1_000);
  leader.time.stall(60_000);
  await leader.time.advance(250);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(TTL);
  assert.equal(leader.healthOf("a"), "expired", "the lease expires later");
  leader.manager.stop();
});

Deno.test("a heartbeat that arrived during a pause renews the lease before it expires", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.time.advance(TTL - 100);
  leader.time.stall(60_000);
  assert.equal((await leader.heartbeat("a", registration))?.acknowledged, true);
  await leader.time.advance(TTL - SLACK);
  assert.equal(leader.healthOf("a"), "healthy");
  leader.manager.stop();
});

Deno.test("heartbeats of a replaced registration are not acknowledged and have no effect", async () => {
  const leader = startLeader();
  const old = leader.register("a");
  await leader.time.advance(TTL - 100);
  const current = leader.register("a");
  const notAcknowledged = { serviceId: "a", acknowledged: false, remainingTtlMs: 0 };
  assert.deepEqual(await leader.heartbeat("a", old, health("unhealthy")), notAcknowledged);
  assert.deepEqual(await leader.heartbeat("missing", current), {
    ...notAcknowledged,
    serviceId: "missing",
  });
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(TTL - 200);
  assert.equal(leader.healthOf("a"), "healthy", "the new registration has a TTL of its own");
  leader.manager.stop();
});

Deno.test("results are in the order of the heartbeats", async () => {
  const leader = startLeader();
  const ids = ["a", "b", "c"];
  const registrations = ids.map((id) => leader.register(id));
  const heartbeats = [2, 0, 9, 1, 2].map((i) => ({
    serviceId: ids[i] ?? "missing",
    registrationId: registrations[i] ?? "",
  }));
  const results = await leader.manager.heartbeat(heartbeats);
  assert.deepEqual(
    results?.map(({ serviceId, acknowledged }) => `${serviceId} ${acknowledged}`),
    ["c true", "a true", "missing false", "b true", "c true"],
  );
  leader.manager.stop();
});

Deno.test("a health report is replicated only if it changes something", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.heartbeat("a", registration, health("healthy"));
  assert.deepEqual(leader.proposed, []);
  await leader.heartbeat("a", registration, health("degraded", "slow"));
  await leader.heartbeat("a", registration, health("degraded", "slow"));
  await leader.heartbeat("a", registration, health("degraded", "slower"));
  assert.deepEqual(leader.proposed, ["report_health", "report_health"]);
  assert.equal(leader.healthOf("a"), "degraded");
  leader.manager.stop();
});

Deno.test("a heartbeat is acknowledged only once a majority has confirmed the leader", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  const confirmed = Promise.withResolvers<void>();
  leader.confirmed = confirmed.promise;
  const result = new Outcome(leader.heartbeat("a", registration));
  await settled();
  assert.equal(result.state, "pending");
  confirmed.resolve();
  await settled();
  assert.equal(result.value?.acknowledged, true);
  leader.manager.stop();
});

Deno.test("a leader that is replaced before confirmation does not acknowledge", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  const confirmed = Promise.withResolvers<void>();
  leader.confirmed = confirmed.promise;
  const result = new Outcome(
    leader.manager.heartbeat([{ serviceId: "a", registrationId: registration }]),
  );
  leader.manager.stop();
  leader.manager.start();
  confirmed.resolve();
  await settled();
  assert.deepEqual([result.state, result.value], ["resolved", undefined]);
  const error = new ConveyorError("unavailable", "no majority");
  leader.confirmed = Promise.reject(error);
  await assert.rejects(leader.heartbeat("a", registration), error);
  leader.manager.stop();
});

Deno.test("a new leader grants many leases in slices and accepts heartbeats in between", async () => {
  const leader = new Leader();
  const ids = Array.from({ length: 12_000 }, (_, i) => `s${`${i}`.padStart(5, "0")}`);
  const registrations = ids.map((id) => leader.register(id));
  const [last, secondToLast, thirdToLast] = [ids.at(-1)!, ids.at(-2)!, ids.at(-3)!];
  leader.manager.start();
  assert.equal((await leader.heartbeat(last, registrations.at(-1)!))?.acknowledged, true);
  const removal = { serviceId: secondToLast, registrationId: "" };
  await leader.propose({ type: "deregister", ...removal });
  const replaced = leader.register(thirdToLast);
  await leader.time.advance(TTL - 100);
  assert.equal((await leader.heartbeat(secondToLast, registrations.at(-2)!))?.acknowledged, false);
  assert.equal((await leader.heartbeat(thirdToLast, registrations.at(-3)!))?.acknowledged, false);
  assert.equal((await leader.heartbeat(thirdToLast, replaced))?.acknowledged, true);
  await leader.time.advance(100 + SLACK);
  assert.deepEqual([ids[0]!, ids[7_000]!, thirdToLast].map((id) => leader.healthOf(id)), [
    "expired",
    "expired",
    "healthy",
  ]);
  leader.manager.stop();
  assert.equal(leader.time.next, undefined);
});

Deno.test("stop cancels the remaining grants", async () => {
  const leader = new Leader();
  for (let i = 0; i < 12_000; i++) leader.register(`s${i}`);
  leader.manager.start();
  leader.manager.stop();
  assert.equal(leader.time.next, undefined);
  await leader.time.advance(10 * TTL);
  assert.deepEqual(leader.proposed, []);
});

Deno.test("at most 1,000 of 20,000 expired leases are in the log at once", async () => {
  const leader = new Leader();
  const count = 20_000;
  for (let i = 0; i < count; i++) {
    const service = { ...SPEC, serviceId: `s${i}`, heartbeatInterval: INTERVAL };
    leader.replica.apply({ type: "register", service });
  }
  leader.manager.start();
  await leader.time.until(() => leader.events.length === count);
  assert.equal(leader.maxPending, 1_000);
  leader.manager.stop();
});

Deno.test("every heartbeat result repeats the drain command, and the service is removed after the timeout", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  assert.equal(await leader.pendingCommands("a", registration, 0), undefined);
  await leader.drain("a", 10_000);
  assert.deepEqual(await leader.pendingCommands("a", registration, 0), ["drain 10000"]);
  await leader.time.advance(2_000);
  assert.deepEqual(await leader.pendingCommands("a", registration, 5), ["drain 8000"]);
  for (let i = 0; i < 3; i++) {
    await leader.time.advance(2_000);
    await leader.heartbeat("a", registration, health("healthy"));
  }
  await leader.time.advance(1_999);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(251);
  assert.equal(leader.healthOf("a"), "removed");
  leader.manager.stop();
});

Deno.test("a draining service is removed when it reports that it is idle", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.drain("a", 60_000);
  await leader.heartbeat("a", registration, undefined, 0);
  await leader.time.advance(1_000);
  assert.equal(
    leader.healthOf("a"),
    "healthy",
    "a report from before the drain command does not count",
  );
  await leader.heartbeat("a", registration, undefined, 0);
  await leader.time.advance(250);
  assert.equal(leader.healthOf("a"), "removed");
  leader.manager.stop();
});

Deno.test("a failed end of a drain is retried", async () => {
  const leader = startLeader();
  leader.register("a", 60_000);
  await leader.drain("a", 1_000);
  leader.fails = true;
  await leader.time.advance(1_500);
  assert.equal(leader.healthOf("a"), "healthy");
  leader.fails = false;
  await leader.time.advance(1_000);
  assert.equal(leader.healthOf("a"), "removed");
  leader.manager.stop();
});

Deno.test("a new leader restarts the drain timeout and sends the drain command again", async () => {
  const leader = startLeader();
  const registration = leader.register("a", 60_000);
  await leader.drain("a", 10_000);
  await leader.pendingCommands("a", registration);
  await leader.time.advance(9_000);
  leader.manager.stop();
  leader.manager.start();
  assert.deepEqual(await leader.pendingCommands("a", registration, 0), ["drain 10000"]);
  await leader.time.advance(9_900);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.time.advance(350);
  assert.equal(leader.healthOf("a"), "removed");
  leader.manager.stop();
});

Deno.test("a new registration cancels the drain, and every leader sends the resume command", async () => {
  const leader = startLeader();
  leader.register("a", 60_000);
  await leader.drain("a", 10_000);
  leader.register("a", 60_000);
  const registration = leader.register("a", 60_000);
  assert.deepEqual(await leader.pendingCommands("a", registration), ["resume"]);
  leader.manager.stop();
  leader.manager.start();
  assert.deepEqual(await leader.pendingCommands("a", registration), ["resume"]);
  await leader.time.advance(20_000);
  assert.equal(leader.healthOf("a"), "healthy");
  await leader.drain("a", 10_000);
  leader.register("a", 60_000);
  const last = leader.register("a", 60_000);
  await leader.drain("a", 10_000);
  assert.deepEqual(await leader.pendingCommands("a", last), ["drain 10000"]);
  leader.manager.stop();
});

Deno.test("a heartbeat is not acknowledged if its registration is replaced during confirmation", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  const confirmed = Promise.withResolvers<void>();
  leader.confirmed = confirmed.promise;
  const result = leader.heartbeat("a", registration);
  leader.register("a");
  confirmed.resolve();
  assert.equal((await result)?.acknowledged, false);
  leader.manager.stop();
});

Deno.test("the lease of a draining service can expire before the drain ends", async () => {
  const leader = startLeader();
  leader.register("a");
  await leader.drain("a", 60_000);
  await leader.time.advance(TTL + SLACK);
  assert.equal(leader.healthOf("a"), "expired");
  await leader.time.advance(TTL + SLACK);
  assert.equal(leader.healthOf("a"), "removed");
  await leader.time.advance(60_000);
  assert.deepEqual(leader.proposed, ["drain_service", "expire_lease", "remove_expired_service"]);
  leader.manager.stop();
});

Deno.test("time without a majority does not expire leases, and the remaining TTL excludes the wait for it", async () => {
  const leader = startLeader();
  const registration = leader.register("a");
  await leader.time.advance(TTL - 300);
  const confirmed = Promise.withResolvers<void>();
  leader.confirmed = confirmed.promise;
  const result = new Outcome(leader.heartbeat("a", registration));
  await leader.time.advance(1_000);
  leader.register("b");
  await leader.time.advance(9_000);
  assert.deepEqual(["a", "b"].map((id) => leader.healthOf(id)), ["healthy", "healthy"]);
  leader.confirmed = Promise.resolve();
  confirmed.resolve();
  await leader.time.advance(0);
  const left = result.value?.remainingTtlMs ?? 0;
  assert.ok(left >= TTL - 300 && left <= TTL - 100, `${left}`);
  await leader.time.advance(TTL - 300);
  assert.deepEqual(["a", "b"].map((id) => leader.healthOf(id)), ["healthy", "healthy"]);
  await leader.time.advance(300 + SLACK);
  assert.deepEqual(["a", "b"].map((id) => leader.healthOf(id)), ["expired", "expired"]);
  leader.manager.stop();
});

Deno.test("acknowledged revocations are replicated once and then no longer sent", async () => {
  const leader = startLeader();
  const [a] = [leader.register("a"), leader.register("b")];
  const join = { type: "join_group", groupId: "g", stageId: "", preferences: [] } as const;
  for (const serviceId of ["a", "b"]) {
    await leader.propose({ ...join, serviceId, partitionCount: 2 });
  }
  const heartbeat = async (groups?: ReadonlyMap<string, number>) => {
    const request = { serviceId: "a", registrationId: a, ...(groups && { groups }) };
    const pending = (await leader.manager.heartbeat([request]))?.[0]?.pendingCommands;
    return pending?.commands.map(({ type }) => type).join();
  };
  leader.proposed.length = 0;
  assert.equal(await heartbeat(), "revoke,assign");
  assert.equal(await heartbeat(new Map([["g", 3], ["h", 9]])), "revoke,assign");
  assert.deepEqual(leader.proposed, []);
  assert.equal(await heartbeat(new Map([["g", 4]])), "assign");
  assert.equal(await heartbeat(new Map([["g", 4]])), "assign");
  assert.deepEqual(leader.proposed, ["acknowledge_revokes"]);
  const replaced = { serviceId: "a", registrationId: "reg-0", groups: new Map([["g", 4]]) };
  assert.equal((await leader.manager.heartbeat([replaced]))?.[0]?.pendingCommands, undefined);
});

Deno.test("a service whose address a newer one has is suspended until its next heartbeat", async () => {
  const leader = startLeader();
  const sink = (name: string) => leader.register(name, INTERVAL, { serviceType: "sink", name });
  const billing = sink("billing");
  sink("mailer");
  await leader.manager.suspendDisplaced("mailer");
  await leader.time.advance(INTERVAL);
  assert.deepEqual([leader.healthOf("billing"), leader.healthOf("mailer")], ["expired", "healthy"]);
  assert.equal((await leader.heartbeat("billing", billing))?.acknowledged, true);
  assert.deepEqual([leader.healthOf("billing"), leader.healthOf("mailer")], ["healthy", "healthy"]);
});

Deno.test("a registration does not succeed before the older service is suspended", async () => {
  const leader = startLeader();
  for (const name of ["old", "new"]) leader.register(name, INTERVAL, { serviceType: "sink", name });
  leader.fails = true;
  await assert.rejects(leader.manager.suspendDisplaced("new"), { code: "outcome_unknown" });
});

Deno.test("a suspension holds if a slow round of confirmation ends while it is in the log", async () => {
  const leader = startLeader();
  for (const name of ["old", "new"]) leader.register(name, INTERVAL, { serviceType: "sink", name });
  leader.confirmed = sleep(leader.time, 600);
  await leader.time.advance(590);
  leader.delay = 20;
  const suspended = leader.manager.suspendDisplaced("new");
  await leader.time.advance(INTERVAL);
  await suspended;
  assert.equal(leader.healthOf("old"), "expired");
});
