import assert from "node:assert/strict";
import { seededRng } from "../../../base/mod.ts";
import { LeaseTable } from "./lease_table.ts";

const TTL = 3_000;

function tableWith(...ids: string[]): LeaseTable {
  const leases = new LeaseTable(0);
  for (const id of ids) grant(leases, id, 0);
  return leases;
}

function grant(leases: LeaseTable, serviceId: string, now: number, isExpired = false): void {
  leases.grant({ serviceId, registrationId: `reg-${serviceId}`, ttl: TTL, isExpired }, now);
}

function renew(leases: LeaseTable, serviceId: string, now: number) {
  return leases.renew(serviceId, `reg-${serviceId}`, now, 1_000_000 + now);
}

/** Actions due between `from` and `to`, checked every 50 ms, as `time kind id`. */
function actionsBetween(leases: LeaseTable, from: number, to: number): string[] {
  const found: string[] = [];
  for (let now = from; now <= to; now += 50) {
    for (const { kind, serviceId } of leases.takeDue(now)) {
      found.push(`${now} ${kind} ${serviceId}`);
    }
  }
  return found;
}

Deno.test("a lease expires after its TTL without a heartbeat", () => {
  const found = actionsBetween(tableWith("a"), 0, 3_900);
  assert.equal(found.length, 1);
  const [at, kind] = found[0]!.split(" ");
  assert.ok(Number(at) >= TTL && Number(at) <= TTL + 300, `${found}`);
  assert.equal(kind, "expire");
});

Deno.test("no lease expires before its TTL, whenever it is granted and renewed", () => {
  const rng = seededRng(5);
  const leases = new LeaseTable(0);
  const deadlines = new Map<string, number>();
  let [now, expiredCount] = [0, 0];
  for (let i = 0; i < 20_000; i++) {
    now += rng.next() * 40;
    const id = `s${Math.floor(rng.next() * 30)}`;
    if (!deadlines.has(id)) {
      grant(leases, id, now);
      deadlines.set(id, now + TTL);
    } else if (rng.next() < 0.3 && renew(leases, id, now).isKnown) deadlines.set(id, now + TTL);
    for (const action of leases.takeDue(now)) {
      const { serviceId } = action;
      assert.ok(now >= deadlines.get(serviceId)!, `${serviceId} expired early`);
      assert.ok(now <= deadlines.get(serviceId)! + 600, `${serviceId} expired late`);
      leases.delete(serviceId);
      deadlines.delete(serviceId);
      expiredCount++;
    }
  }
  assert.ok(expiredCount > 100, `only ${expiredCount} expired`);
});

Deno.test("a lease does not expire while heartbeats arrive", () => {
  const leases = tableWith("a");
  for (let now = 0; now < 60_000; now += 1_000) {
    assert.deepEqual(renew(leases, "a", now), {
      isKnown: true,
      isExpired: false,
      remainingTtlMs: TTL,
    });
    assert.deepEqual(actionsBetween(leases, now, now + 950), []);
  }
});

Deno.test("a service is removed another TTL after its lease expired", () => {
  const leases = tableWith("a");
  assert.equal(actionsBetween(leases, 0, 3_500).length, 1);
  assert.deepEqual(leases.setExpired("a", true, 3_500), { needsRenewal: false });
  const found = actionsBetween(leases, 3_500, 7_000);
  assert.equal(found.length, 1);
  const [at, kind] = found[0]!.split(" ");
  assert.ok(Number(at) >= 6_500 && Number(at) <= 6_800, `${found}`);
  assert.equal(kind, "remove");
});

Deno.test("a lease that is granted as expired leads to a removal", () => {
  const leases = new LeaseTable(0);
  grant(leases, "a", 0, true);
  assert.match(actionsBetween(leases, 0, 4_000).join(), /^3\d\d\d remove a$/);
});

Deno.test("a heartbeat on an expired lease postpones the removal", () => {
  const leases = tableWith("a");
  actionsBetween(leases, 0, 3_500);
  leases.setExpired("a", true, 3_500);
  actionsBetween(leases, 3_500, 6_000);
  assert.deepEqual(renew(leases, "a", 6_000), {
    isKnown: true,
    isExpired: true,
    remainingTtlMs: TTL,
  });
  leases.setExpired("a", false, 6_050);
  assert.deepEqual(actionsBetween(leases, 6_050, 9_000), []);
  assert.match(actionsBetween(leases, 9_050, 9_500).join(), /^9\d\d\d expire a$/);
});

Deno.test("a heartbeat while the expiry is in the log requires a renewal", () => {
  const leases = tableWith("a");
  assert.equal(actionsBetween(leases, 0, 3_500).length, 1);
  assert.deepEqual(renew(leases, "a", 3_600), {
    isKnown: true,
    isExpired: false,
    remainingTtlMs: TTL,
  });
  assert.deepEqual(leases.setExpired("a", true, 5_000), { needsRenewal: true });
  leases.setExpired("a", false, 5_100);
  assert.match(actionsBetween(leases, 5_100, 9_000).join(), /^8\d\d\d expire a$/);
});

Deno.test("a renewed lease expires after its TTL, even if its removal was an hour away", () => {
  const leases = tableWith("a");
  assert.equal(actionsBetween(leases, 0, 3_500).length, 1);
  leases.setExpired("a", true, 3_500, 3_600_000);
  assert.deepEqual(actionsBetween(leases, 3_500, 10_000), []);
  renew(leases, "a", 10_000);
  leases.setExpired("a", false, 10_000);
  const [action, ...others] = actionsBetween(leases, 10_000, 13_900);
  assert.match(action ?? "", /^13\d{3} expire a$/);
  assert.deepEqual(others, []);
});

Deno.test("if the renewal is lost, the service is removed two TTLs after the heartbeat", () => {
  const leases = tableWith("a", "b");
  assert.equal(actionsBetween(leases, 0, 3_500).length, 2);
  renew(leases, "a", 3_600);
  leases.setExpired("a", true, 5_000);
  leases.setExpired("b", true, 5_000);
  renew(leases, "b", 5_100);
  assert.match(
    actionsBetween(leases, 5_000, 12_000).join(),
    /^9[6-9]\d\d remove a,11[1-4]\d\d remove b$/,
  );
});

Deno.test("a heartbeat is too late once the removal is in the log", () => {
  const leases = new LeaseTable(0);
  grant(leases, "a", 0, true);
  actionsBetween(leases, 0, 3_500);
  assert.deepEqual(renew(leases, "a", 3_500), { isKnown: false });
});

Deno.test("heartbeats of unknown, replaced or deleted leases are not acknowledged", () => {
  const leases = tableWith("a", "b");
  assert.deepEqual(leases.renew("missing", "reg-missing", 1, 1), { isKnown: false });
  assert.deepEqual(leases.renew("a", "reg-old", 1, 1), { isKnown: false });
  leases.delete("b");
  assert.deepEqual(renew(leases, "b", 1), { isKnown: false });
  assert.equal(leases.size, 1);
});

Deno.test("a new registration has a full TTL", () => {
  const leases = tableWith("a");
  actionsBetween(leases, 0, 2_900);
  leases.grant({ serviceId: "a", registrationId: "reg-2", ttl: 2 * TTL, isExpired: false }, 2_900);
  assert.deepEqual(actionsBetween(leases, 2_900, 8_850), []);
  assert.match(actionsBetween(leases, 8_900, 9_500).join(), /^9\d\d\d expire a$/);
});

Deno.test("an action is returned once, and again if its proposal had no effect", () => {
  const leases = tableWith("a");
  const action = { kind: "expire", serviceId: "a", registrationId: "reg-a" } as const;
  assert.equal(actionsBetween(leases, 0, 60_000).length, 1, "its proposal has not ended");
  leases.onProposalEnded(action);
  const found = actionsBetween(leases, 60_000, 62_000);
  assert.match(found.join(), /^6[01]\d\d\d expire a$/);
  leases.onProposalEnded(action);
  renew(leases, "a", 62_000);
  assert.deepEqual(actionsBetween(leases, 62_000, 64_900), [], "a heartbeat arrived before");
});

Deno.test("an expiry that took long to be applied still leads to a removal", () => {
  const leases = tableWith("a");
  assert.equal(actionsBetween(leases, 0, 20_000).length, 1);
  leases.setExpired("a", true, 20_000);
  leases.onProposalEnded({ kind: "expire", serviceId: "a", registrationId: "reg-a" });
  assert.match(actionsBetween(leases, 20_000, 24_000).join(), /^23\d\d\d remove a$/);
});

Deno.test("the end of an outdated proposal has no effect", () => {
  const leases = new LeaseTable(0);
  grant(leases, "a", 0, true);
  assert.match(actionsBetween(leases, 0, 3_500).join(), /remove a$/);
  leases.onProposalEnded({ kind: "expire", serviceId: "a", registrationId: "reg-a" });
  leases.onProposalEnded({ kind: "remove", serviceId: "a", registrationId: "reg-old" });
  leases.onProposalEnded({ kind: "remove", serviceId: "b", registrationId: "reg-b" });
  assert.deepEqual(actionsBetween(leases, 3_500, 9_000), []);
});

Deno.test("a retried action stays in one bucket", () => {
  const leases = tableWith("a");
  let count = 0;
  for (let now = 0; now <= 63_000; now += 250) {
    for (const action of leases.takeDue(now)) {
      count++;
      leases.onProposalEnded(action);
    }
  }
  assert.ok(count >= 40 && count <= 61, `${count} actions in a minute`);
});

Deno.test("the last heartbeat is known only for the current registration", () => {
  const leases = tableWith("a");
  assert.equal(leases.lastHeartbeat("a", "reg-a"), undefined);
  renew(leases, "a", 7);
  assert.equal(leases.lastHeartbeat("a", "reg-a"), 1_000_007);
  assert.equal(leases.lastHeartbeat("a", "reg-old"), undefined);
});

Deno.test("after a jump in time every due action is returned once", () => {
  const leases = tableWith("a", "b");
  grant(leases, "c", 99_000);
  assert.deepEqual(leases.takeDue(100_000).map(({ serviceId }) => serviceId), ["a", "b"]);
  assert.deepEqual(leases.takeDue(100_100), []);
});

Deno.test("replaced and deleted leases leave their buckets, and the others expire in time", () => {
  const rng = seededRng(7);
  const leases = new LeaseTable(0);
  const grantedAt = new Map<string, number>();
  for (let now = 0; now < TTL; now += 1) {
    const id = `s${Math.floor(rng.next() * 50)}`;
    if (rng.next() < 0.2) {
      leases.delete(id);
      grantedAt.delete(id);
    } else {
      grant(leases, id, now);
      grantedAt.set(id, now);
    }
    assert.equal(leases.scheduledCount, grantedAt.size);
  }
  assert.equal(leases.size, grantedAt.size);
  const expired = actionsBetween(leases, TTL, 2 * TTL + 1_000).filter((line) =>
    line.includes("expire")
  );
  assert.deepEqual(expired.map((line) => line.split(" ")[2]).sort(), [...grantedAt.keys()].sort());
  for (const line of expired) {
    const [at, , id] = line.split(" ");
    const due = grantedAt.get(id!)! + TTL;
    assert.ok(Number(at) >= due && Number(at) <= due + 600, `${line}, due at ${due}`);
  }
});
