import type { Millis } from "../../../base/mod.ts";

const INITIAL_CAPACITY = 64;

/** Values of `LeaseSlots.pendingActions`. */
export const PENDING = { none: 0, expire: 1, remove: 2 } as const;

/**
 * Storage of `LeaseTable`: one slot per lease in columns of numbers. Compared to one object per
 * lease it needs a third less memory, and the garbage collector has almost nothing to scan. Columns
 * double when full and never shrink; free slots are reused.
 *
 * A slot may be in a bucket: a circular doubly linked list in insertion order, so that adding and
 * removing a slot is O(1). Bucket numbers are integers below 2^31.
 */
export class LeaseSlots {
  readonly serviceIds: string[] = [];
  readonly registrationIds: string[] = [];
  ttls = new Float64Array(INITIAL_CAPACITY);
  deadlines = new Float64Array(INITIAL_CAPACITY);
  /** Wall-clock times; NaN before the first heartbeat. */
  lastHeartbeats = new Float64Array(INITIAL_CAPACITY);
  /** 1 if the replicated state says that the lease has expired. */
  expired = new Uint8Array(INITIAL_CAPACITY);
  /** A value of `PENDING`: the command that is in the log. */
  pendingActions = new Uint8Array(INITIAL_CAPACITY);
  #buckets = new Int32Array(INITIAL_CAPACITY);
  #next = new Int32Array(INITIAL_CAPACITY);
  #previous = new Int32Array(INITIAL_CAPACITY);
  /** First slot by bucket, without empty buckets. */
  readonly #first = new Map<number, number>();
  readonly #free: number[] = [];

  /** The number of slots, including free ones. */
  get size(): number {
    return this.serviceIds.length;
  }

  /** The number of slots in buckets. */
  get scheduledCount(): number {
    let count = 0;
    for (const first of this.#first.values()) count += this.#slotsFrom(first).length;
    return count;
  }

  /** Returns a free slot. Call `put` next. */
  allocate(): number {
    const slot = this.#free.pop() ?? this.serviceIds.push("") - 1;
    if (slot === this.ttls.length) this.#grow();
    return slot;
  }

  /** The slot must not be in a bucket. */
  release(slot: number): void {
    this.serviceIds[slot] = "";
    this.registrationIds[slot] = "";
    this.#free.push(slot);
  }

  put(
    slot: number,
    lease: { serviceId: string; registrationId: string; ttl: Millis; isExpired: boolean },
    deadline: Millis,
  ): void {
    this.serviceIds[slot] = lease.serviceId;
    this.registrationIds[slot] = lease.registrationId;
    this.ttls[slot] = lease.ttl;
    this.deadlines[slot] = deadline;
    this.lastHeartbeats[slot] = NaN;
    this.expired[slot] = Number(lease.isExpired);
    this.pendingActions[slot] = PENDING.none;
  }

  /** Adds a slot to a bucket. It must not be in one already. */
  schedule(slot: number, bucket: number): void {
    const first = this.#first.get(bucket);
    if (first === undefined) {
      this.#first.set(bucket, slot);
      this.#link(slot, slot);
    } else {
      this.#link(this.#previous[first]!, slot);
      this.#link(slot, first);
    }
    this.#buckets[slot] = bucket;
  }

  bucketOf(slot: number): number {
    return this.#buckets[slot]!;
  }

  /** Removes a slot from its bucket. */
  unschedule(slot: number): void {
    const [bucket, next] = [this.#buckets[slot]!, this.#next[slot]!];
    if (next === slot) {
      this.#first.delete(bucket);
      return;
    }
    this.#link(this.#previous[slot]!, next);
    if (this.#first.get(bucket) === slot) this.#first.set(bucket, next);
  }

  /** Empties a bucket and returns its slots. */
  takeBucket(bucket: number): number[] {
    const first = this.#first.get(bucket);
    if (first === undefined) return [];
    this.#first.delete(bucket);
    return this.#slotsFrom(first);
  }

  #slotsFrom(first: number): number[] {
    const slots = [first];
    for (let slot = this.#next[first]!; slot !== first; slot = this.#next[slot]!) slots.push(slot);
    return slots;
  }

  #link(slot: number, next: number): void {
    this.#next[slot] = next;
    this.#previous[next] = slot;
  }

  #grow(): void {
    const capacity = 2 * this.ttls.length;
    this.ttls = copyInto(new Float64Array(capacity), this.ttls);
    this.deadlines = copyInto(new Float64Array(capacity), this.deadlines);
    this.lastHeartbeats = copyInto(new Float64Array(capacity), this.lastHeartbeats);
    this.expired = copyInto(new Uint8Array(capacity), this.expired);
    this.pendingActions = copyInto(new Uint8Array(capacity), this.pendingActions);
    this.#buckets = copyInto(new Int32Array(capacity), this.#buckets);
    this.#next = copyInto(new Int32Array(capacity), this.#next);
    this.#previous = copyInto(new Int32Array(capacity), this.#previous);
  }
}

function copyInto<T extends Float64Array | Int32Array | Uint8Array>(target: T, source: T): T {
  target.set(source);
  return target;
}
