/**
 * Iterates over the keys of a Map or Set in insertion order while entries are added and deleted.
 *
 * `map.keys().next()` does the same but has to skip the slots of deleted entries each time: tens of
 * microseconds for 100,000 entries.
 */
export class OldestKeys<K> {
  #keys: Iterator<K, undefined> | undefined;

  constructor(private readonly collection: { keys(): Iterator<K, undefined> }) {}

  /** Returns the oldest key; undefined if there is none. The caller must delete it. */
  take(): K | undefined {
    const next = this.#keys?.next();
    if (next !== undefined && !next.done) return next.value;
    this.#keys = this.collection.keys();
    return this.#keys.next().value;
  }

  /**
   * Call it after deleting any other key. In V8 an iterator that does not advance retains every earlier
   * hash table of its collection, and with them the deleted values.
   */
  onDelete(): void {
    this.#keys = undefined;
  }
}
