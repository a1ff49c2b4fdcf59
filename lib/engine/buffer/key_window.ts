import { OldestKeys, RECORD_LIMITS, type Revision } from "../../base/mod.ts";

/** The most recent idempotency keys of a source. Keys are binary strings: one character per byte. */
export class KeyWindow {
  /** In insertion order. */
  readonly #keys = new Map<string, Revision>();
  readonly #oldest = new OldestKeys(this.#keys);

  constructor(private readonly limit: number = RECORD_LIMITS.idempotencyKeysPerSource) {}

  get size(): number {
    return this.#keys.size;
  }

  /** The oldest first. */
  keys(): Iterable<string> {
    return this.#keys.keys();
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  /** Epoch of the partition when the record was accepted; 0 if that was before the start of the node. */
  epochOf(key: string): Revision | undefined {
    return this.#keys.get(key);
  }

  add(key: string, epoch: Revision = 0): void {
    this.#keys.set(key, epoch);
    if (this.#keys.size <= this.limit) return;
    const oldest = this.#oldest.take();
    if (oldest !== undefined) this.#keys.delete(oldest);
  }

  delete(key: string): void {
    if (this.#keys.delete(key)) this.#oldest.onDelete();
  }
}
