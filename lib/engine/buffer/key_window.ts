import { fnv1a, OldestKeys, RECORD_LIMITS, type Revision } from "../../base/mod.ts";

/**
 * The most recent idempotency keys of a source. Keys are binary strings: one character per byte.
 *
 * A _transient_ key is one that a node has generated for a post without a key. No client can repeat it, so it
 * expires, and displaces no other key.
 */
export class KeyWindow {
  readonly #lasting = new OrderedKeys();
  #transient = new OrderedKeys();
  /** The transient keys that the next `expire` drops. */
  #expiring = new OrderedKeys();
  /** Lasting keys that newer ones do not displace. */
  readonly #retained = new OrderedKeys();
  readonly #transientPrefix: string;

  constructor(
    sourceId: string,
    private readonly onTransient: (window: KeyWindow) => void = () => {},
    private readonly limit: number = RECORD_LIMITS.idempotencyKeysPerSource,
  ) {
    this.#transientPrefix = transientPrefixOf(sourceId);
  }

  get size(): number {
    return this.#lasting.epochs.size + this.transientCount;
  }

  get transientCount(): number {
    return this.#transient.epochs.size + this.#expiring.epochs.size;
  }

  /** The oldest of each kind first. */
  *keys(): Iterable<string> {
    for (const { epochs } of [this.#lasting, this.#expiring, this.#transient]) yield* epochs.keys();
  }

  isTransient(key: string): boolean {
    return key.startsWith(this.#transientPrefix);
  }

  has(key: string): boolean {
    return this.epochOf(key) !== undefined;
  }

  /** Epoch of the partition when the record was accepted; 0 if that was before the start of the node. */
  epochOf(key: string): Revision | undefined {
    return this.#transient.epochs.get(key) ?? this.#expiring.epochs.get(key) ??
      this.#lasting.epochs.get(key) ?? this.#retained.epochs.get(key);
  }

  /** Keeps the newest lasting keys until those of later calls have filled the limit. */
  retainNewest(count: number = RECORD_LIMITS.retainedKeys): void {
    const { epochs } = this.#lasting;
    for (const [key, epoch] of epochs.entries().drop(Math.max(0, epochs.size - count))) {
      this.#retained.epochs.set(key, epoch);
      if (this.#retained.epochs.size > this.limit) this.#retained.deleteOldest();
    }
  }

  add(key: string, epoch: Revision = 0): void {
    if (!this.isTransient(key)) return this.addLasting(key, epoch);
    this.#expiring.delete(key);
    this.#transient.epochs.set(key, epoch);
    this.onTransient(this);
    if (this.transientCount <= this.limit) return;
    (this.#expiring.epochs.size > 0 ? this.#expiring : this.#transient).deleteOldest();
  }

  /** Adds a key that does not expire, even if it is transient. */
  addLasting(key: string, epoch: Revision): void {
    this.#transient.delete(key);
    this.#expiring.delete(key);
    this.#lasting.epochs.set(key, epoch);
    if (this.#lasting.epochs.size > this.limit) this.#lasting.deleteOldest();
  }

  delete(key: string): void {
    this.#lasting.delete(key);
    this.#retained.delete(key);
    this.#transient.delete(key);
    this.#expiring.delete(key);
  }

  /** Drops the transient keys that were added before the previous call. */
  expire(): void {
    this.#expiring = this.#transient;
    this.#transient = new OrderedKeys();
  }
}

/**
 * Returns how the transient keys of a source begin. The prefix has a hash (FNV-1a) of the source, since a service can
 * pass a key on to another source, and repeat it there at any time.
 */
export function transientPrefixOf(sourceId: string): string {
  return `auto-${(fnv1a(sourceId) >>> 0).toString(16)}-`;
}

/** Keys in insertion order. */
class OrderedKeys {
  readonly epochs = new Map<string, Revision>();
  readonly #oldest = new OldestKeys(this.epochs);

  deleteOldest(): void {
    const oldest = this.#oldest.take();
    if (oldest !== undefined) this.epochs.delete(oldest);
  }

  delete(key: string): void {
    if (this.epochs.delete(key)) this.#oldest.onDelete();
  }
}
