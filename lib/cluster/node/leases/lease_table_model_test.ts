/** Compares `LeaseTable` with a simple model that stores objects and checks all of them. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type LeaseAction, LeaseTable } from "./lease_table.ts";

/** More than the initial capacity of a table. */
const SERVICES = 150;
const BUCKET_MS = 250;
const RECHECK_MS = 1_000;

type Step =
  | {
    readonly do: "grant";
    readonly service: number;
    readonly count: number;
    readonly isExpired: boolean;
  }
  | { readonly do: "delete"; readonly service: number; readonly count: number }
  | { readonly do: "renew" | "renew_replaced"; readonly service: number }
  | { readonly do: "set_expired"; readonly service: number; readonly isExpired: boolean }
  | { readonly do: "end_proposal"; readonly age: number }
  | { readonly do: "advance"; readonly ms: number };

type ModelLease = {
  readonly registrationId: string;
  readonly ttl: number;
  deadline: number;
  isExpired: boolean;
  lastHeartbeat: number | undefined;
  pending: LeaseAction["kind"] | undefined;
  /** The bucket in which it is checked next. */
  bucket: number;
};

class Model {
  readonly leases = new Map<string, ModelLease>();

  grant(serviceId: string, registrationId: string, ttl: number, isExpired: boolean, now: number) {
    const deadline = now + ttl;
    this.leases.set(serviceId, {
      registrationId,
      ttl,
      deadline,
      isExpired,
      lastHeartbeat: undefined,
      pending: undefined,
      bucket: bucketAfter(deadline),
    });
  }

  renew(serviceId: string, registrationId: string, now: number, wall: number) {
    const lease = this.leases.get(serviceId);
    if (lease?.registrationId !== registrationId || lease.pending === "remove") {
      return { isKnown: false };
    }
    lease.deadline = now + (lease.isExpired ? 2 : 1) * lease.ttl;
    lease.lastHeartbeat = wall;
    return { isKnown: true, isExpired: lease.isExpired, remainingTtlMs: lease.ttl };
  }

  setExpired(serviceId: string, isExpired: boolean, now: number) {
    const lease = this.leases.get(serviceId);
    if (lease === undefined) return { needsRenewal: false };
    const needsRenewal = isExpired && !lease.isExpired && lease.deadline > now;
    lease.deadline = (needsRenewal ? lease.deadline : now) + lease.ttl;
    lease.bucket = Math.min(lease.bucket, bucketAfter(lease.deadline));
    lease.isExpired = isExpired;
    lease.pending = undefined;
    return { needsRenewal };
  }

  onProposalEnded({ kind, serviceId, registrationId }: LeaseAction): void {
    const lease = this.leases.get(serviceId);
    if (lease?.registrationId !== registrationId) return;
    if (lease.pending === kind) lease.pending = undefined;
  }

  takeDue(now: number): LeaseAction[] {
    const due: LeaseAction[] = [];
    for (const [serviceId, lease] of this.leases) {
      if (lease.bucket > Math.floor(now / BUCKET_MS)) continue;
      const isDue = lease.pending !== undefined || lease.deadline <= now;
      lease.bucket = bucketAfter(isDue ? now + RECHECK_MS : lease.deadline);
      if (!isDue || lease.pending !== undefined) continue;
      lease.pending = lease.isExpired ? "remove" : "expire";
      due.push({ kind: lease.pending, serviceId, registrationId: lease.registrationId });
    }
    return due;
  }
}

function bucketAfter(deadline: number): number {
  return Math.floor(deadline / BUCKET_MS) + 1;
}

/** Runs the same steps on a table and on the model, and compares their results. */
class Comparison {
  readonly #table = new LeaseTable(0);
  readonly #model = new Model();
  readonly #actions: LeaseAction[] = [];
  #now = 0;
  #registrationCount = 0;
  #maxSize = 0;

  run(step: Step): void {
    switch (step.do) {
      case "grant":
        for (const id of idsOf(step)) this.#grant(id, step.isExpired);
        break;
      case "delete":
        for (const id of idsOf(step)) {
          this.#table.delete(id);
          this.#model.leases.delete(id);
        }
        break;
      case "renew":
      case "renew_replaced":
        this.#renew(idOf(step.service), step.do === "renew_replaced");
        break;
      case "set_expired": {
        const change = [idOf(step.service), step.isExpired, this.#now] as const;
        assert.deepEqual(this.#table.setExpired(...change), this.#model.setExpired(...change));
        break;
      }
      case "end_proposal": {
        const action = this.#actions.at(-1 - step.age);
        if (action === undefined) break;
        this.#table.onProposalEnded(action);
        this.#model.onProposalEnded(action);
        break;
      }
      case "advance": {
        this.#now += step.ms;
        const due = this.#table.takeDue(this.#now);
        assert.deepEqual(sorted(due), sorted(this.#model.takeDue(this.#now)));
        this.#actions.push(...due);
        break;
      }
      default: {
        const rest: never = step;
        throw new Error(`unknown step ${rest}`);
      }
    }
  }

  compareState(): void {
    const { leases } = this.#model;
    assert.equal(this.#table.slotCount, this.#maxSize);
    assert.deepEqual([this.#table.size, this.#table.scheduledCount], [leases.size, leases.size]);
    for (let service = 0; service < SERVICES; service++) {
      const id = idOf(service);
      const lease = leases.get(id);
      assert.equal(this.#table.has(id), lease !== undefined);
      const lastHeartbeat = this.#table.lastHeartbeat(id, lease?.registrationId ?? "");
      assert.equal(lastHeartbeat, lease?.lastHeartbeat);
    }
  }

  #grant(serviceId: string, isExpired: boolean): void {
    const registrationId = `reg-${++this.#registrationCount}`;
    const ttl = 1_000.5 + 333.3 * (this.#registrationCount % 10);
    this.#table.grant({ serviceId, registrationId, ttl, isExpired }, this.#now);
    this.#model.grant(serviceId, registrationId, ttl, isExpired, this.#now);
    this.#maxSize = Math.max(this.#maxSize, this.#model.leases.size);
  }

  #renew(serviceId: string, isReplaced: boolean): void {
    const current = this.#model.leases.get(serviceId)?.registrationId ?? "reg-0";
    const registrationId = isReplaced ? "reg-0" : current;
    const heartbeat = [serviceId, registrationId, this.#now, 1e12 + this.#now] as const;
    assert.deepEqual(this.#table.renew(...heartbeat), this.#model.renew(...heartbeat));
  }
}

function idOf(service: number): string {
  return `s${service % SERVICES}`;
}

function idsOf({ service, count }: { service: number; count: number }): string[] {
  return Array.from({ length: count }, (_, i) => idOf(service + i));
}

function sorted(actions: LeaseAction[]): string[] {
  return actions.map((action) => Object.values(action).join(" ")).sort();
}

/** Mostly one of six services, so that a run has many steps for each of them. */
const service = fc.oneof({ weight: 4, arbitrary: fc.nat(5) }, fc.nat(SERVICES - 1));
const count = fc.integer({ min: 1, max: 60 });
const isExpired = fc.boolean();
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ do: fc.constant("grant" as const), service, count, isExpired }),
  fc.record({ do: fc.constant("delete" as const), service, count }),
  {
    weight: 6,
    arbitrary: fc.record({ do: fc.constantFrom("renew" as const, "renew_replaced"), service }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ do: fc.constant("set_expired" as const), service, isExpired }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ do: fc.constant("end_proposal" as const), age: fc.nat(20) }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant("advance" as const),
      ms: fc.nat(9_000).map((tenths) => tenths / 10),
    }),
  },
);

Deno.test("a lease table behaves like the model in any sequence of steps", async () => {
  const steps = fc.array(step, { maxLength: 300, size: "max" });
  const property = fc.property(steps, (steps) => {
    const comparison = new Comparison();
    for (const step of steps) comparison.run(step);
    comparison.compareState();
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
