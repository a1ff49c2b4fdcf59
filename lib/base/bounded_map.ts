import { OldestKeys } from "./oldest_keys.ts";

/** A map of at most `maxSize` entries, in the order of their last `set`. It evicts the oldest. */
export class BoundedMap<K, V> extends Map<K, V> {
  readonly #oldest = new OldestKeys<K>(this);

  constructor(private readonly maxSize: number) {
    super();
  }

  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    if (this.size > this.maxSize) super.delete(this.#oldest.take() as K);
    return this;
  }

  override delete(key: K): boolean {
    const isDeleted = super.delete(key);
    if (isDeleted) this.#oldest.onDelete();
    return isDeleted;
  }

  override clear(): void {
    super.clear();
    this.#oldest.onDelete();
  }
}
