import type { Millis } from "../../../base/mod.ts";
import { LeaseSlots, PENDING } from "./lease_slots.ts";

/** A change to propose: the lease has expired, or the service has to be removed. */
export type LeaseAction = {
  readonly kind: "expire" | "remove";
  readonly serviceId: string;
  readonly registrationId: string;
};

export type HeartbeatEffect =
  | { readonly isKnown: false }
  | { readonly isKnown: true; readonly isExpired: boolean; readonly remainingTtlMs: Millis };

const BUCKET_MS: Millis = 250;
/** Interval at which a lease is checked while its action is in the log. */
const RECHECK_MS: Millis = 1_000;

/**
 * The leader's leases, in lease time (see `LeaseClock`). A lease expires after a TTL without a
 * heartbeat; by default, its service is removed after another TTL.
 *
 * Leases are checked in buckets of 250 ms. A heartbeat only changes the deadline; the lease moves to
 * a later bucket when its current one is due. That costs O(1) per heartbeat, and O(1) per lease and
 * TTL. Replaced and removed leases leave their bucket immediately, because services that register
 * again and again would otherwise fill it.
 */
export class LeaseTable {
  readonly #slotByService = new Map<string, number>();
  readonly #slots = new LeaseSlots();
  #nextBucket: number;

  constructor(now: Millis) {
    this.#nextBucket = bucketOf(now);
  }

  get size(): number {
    return this.#slotByService.size;
  }

  /** Leases in buckets: always equal to `size`. */
  get scheduledCount(): number {
    return this.#slots.scheduledCount;
  }

  /** Allocated slots: the largest `size` so far. */
  get slotCount(): number {
    return this.#slots.size;
  }

  /**
   * Adds or replaces the lease of a service, with a full TTL from `now`. An expired one is removed
   * after `removalDelay`.
   */
  grant(
    lease: { serviceId: string; registrationId: string; ttl: Millis; isExpired: boolean },
    now: Millis,
    removalDelay: Millis = lease.ttl,
  ): void {
    const deadline = now + (lease.isExpired ? removalDelay : lease.ttl);
    const slot = this.#slotFor(lease.serviceId);
    this.#slots.put(slot, lease, deadline);
    this.#schedule(slot, deadline);
  }

  has(serviceId: string): boolean {
    return this.#slotByService.has(serviceId);
  }

  delete(serviceId: string): void {
    const slot = this.#slotByService.get(serviceId);
    if (slot === undefined) return;
    this.#slotByService.delete(serviceId);
    this.#slots.unschedule(slot);
    this.#slots.release(slot);
  }

  /**
   * Renews a lease for a full TTL from `now`. An expired one gets a second TTL, so that its service
   * is not removed before the renewal is applied.
   */
  renew(serviceId: string, registrationId: string, now: Millis, wall: Millis): HeartbeatEffect {
    const slots = this.#slots;
    const slot = this.#find(serviceId, registrationId);
    // If the removal is already in the log, the heartbeat comes too late.
    if (slot === undefined || slots.pendingActions[slot] === PENDING.remove) {
      return { isKnown: false };
    }
    const [ttl, isExpired] = [slots.ttls[slot]!, slots.expired[slot] === 1];
    slots.deadlines[slot] = isExpired ? Math.max(slots.deadlines[slot]!, now + 2 * ttl) : now + ttl;
    slots.lastHeartbeats[slot] = wall;
    return { isKnown: true, isExpired, remainingTtlMs: ttl };
  }

  /** Ends a lease at `now`, before its expiry is proposed. A later heartbeat renews the lease. */
  cutShort(serviceId: string, now: Millis): void {
    const slot = this.#slotByService.get(serviceId);
    if (slot !== undefined) this.#slots.deadlines[slot] = now;
  }

  /** Wall-clock time. */
  lastHeartbeat(serviceId: string, registrationId: string): Millis | undefined {
    const slot = this.#find(serviceId, registrationId);
    const time = slot === undefined ? NaN : this.#slots.lastHeartbeats[slot]!;
    return Number.isNaN(time) ? undefined : time;
  }

  /**
   * Call when the replicated state marks the lease as expired, or as renewed. An expired one is removed
   * after `removalDelay`, by default its TTL.
   */
  setExpired(
    serviceId: string,
    isExpired: boolean,
    now: Millis,
    removalDelay?: Millis,
  ): { needsRenewal: boolean } {
    const slots = this.#slots;
    const slot = this.#slotByService.get(serviceId);
    if (slot === undefined) return { needsRenewal: false };
    const [ttl, deadline] = [slots.ttls[slot]!, slots.deadlines[slot]!];
    // True if a heartbeat arrived while the expiry was in the log.
    const needsRenewal = isExpired && slots.expired[slot] === 0 && deadline > now;
    slots.expired[slot] = Number(isExpired);
    slots.pendingActions[slot] = PENDING.none;
    const delay = isExpired && removalDelay !== undefined ? removalDelay : ttl;
    const newDeadline = slots.deadlines[slot] = (needsRenewal ? deadline : now) + delay;
    // The current bucket can be that of a removal in an hour.
    if (slots.bucketOf(slot) > bucketOf(newDeadline) + 1) {
      slots.unschedule(slot);
      this.#schedule(slot, newDeadline);
    }
    return { needsRenewal };
  }

  /**
   * Call when the proposal of an action has ended. If it had no effect, and no heartbeat arrived, the
   * action is returned again later.
   */
  onProposalEnded({ kind, serviceId, registrationId }: LeaseAction): void {
    const slot = this.#find(serviceId, registrationId);
    if (slot === undefined || this.#slots.pendingActions[slot] !== PENDING[kind]) return;
    this.#slots.pendingActions[slot] = PENDING.none;
  }

  /** Returns the actions that are due at `now`, each once. */
  takeDue(now: Millis): LeaseAction[] {
    const due: LeaseAction[] = [];
    for (; this.#nextBucket <= bucketOf(now); this.#nextBucket++) {
      for (const slot of this.#slots.takeBucket(this.#nextBucket)) {
        const action = this.#check(slot, now);
        if (action !== undefined) due.push(action);
      }
    }
    return due;
  }

  #check(slot: number, now: Millis): LeaseAction | undefined {
    const slots = this.#slots;
    const [deadline, pending] = [slots.deadlines[slot]!, slots.pendingActions[slot]];
    if (pending === PENDING.none && deadline > now) {
      this.#schedule(slot, deadline);
      return undefined;
    }
    this.#schedule(slot, now + RECHECK_MS);
    if (pending !== PENDING.none) return undefined;
    const kind = slots.expired[slot] === 1 ? "remove" : "expire";
    slots.pendingActions[slot] = PENDING[kind];
    const [serviceId, registrationId] = [slots.serviceIds[slot]!, slots.registrationIds[slot]!];
    return { kind, serviceId, registrationId };
  }

  #find(serviceId: string, registrationId: string): number | undefined {
    const slot = this.#slotByService.get(serviceId);
    if (slot === undefined || this.#slots.registrationIds[slot] !== registrationId) {
      return undefined;
    }
    return slot;
  }

  /** The slot of the service's current lease, or a new one; not in a bucket. */
  #slotFor(serviceId: string): number {
    const current = this.#slotByService.get(serviceId);
    if (current !== undefined) {
      this.#slots.unschedule(current);
      return current;
    }
    const slot = this.#slots.allocate();
    this.#slotByService.set(serviceId, slot);
    return slot;
  }

  #schedule(slot: number, deadline: Millis): void {
    // One bucket later than the deadline, so that the lease never expires early.
    this.#slots.schedule(slot, Math.max(bucketOf(deadline) + 1, this.#nextBucket + 1));
  }
}

function bucketOf(time: Millis): number {
  return Math.floor(time / BUCKET_MS);
}
