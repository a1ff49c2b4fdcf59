/**
 * A map for large values with a short life. A `Map` whose entries come and go leaves a chain of old tables.
 * V8 keeps these until a major collection, and with them every value, which it first copies twice.
 */
export class TransientMap<K, V> {
  readonly #boxes = new Map<K, { value: V | undefined }>();

  get size(): number {
    return this.#boxes.size;
  }

  get(key: K): V | undefined {
    return this.#boxes.get(key)?.value;
  }

  set(key: K, value: V): void {
    this.#boxes.set(key, { value });
  }

  delete(key: K): void {
    const box = this.#boxes.get(key);
    if (box !== undefined) box.value = undefined;
    this.#boxes.delete(key);
  }

  values(): IteratorObject<V> {
    return this.#boxes.values().map(({ value }) => value as V);
  }
}
