/** A place in the order in which batches of one partition pass a stage. */
export type Turn = {
  /** Resolves when the batches before it have passed; undefined if there are none. */
  readonly previous: Promise<void> | undefined;
  /** Lets the next batch pass. */
  readonly end: () => void;
};

/** Lets the batches of each partition pass a stage in the order in which they have started. */
export class TurnQueue<Key> {
  readonly #last = new Map<Key, Promise<void>>();

  take(key: Key): Turn {
    const previous = this.#last.get(key);
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last.set(key, promise);
    return {
      previous,
      end: () => {
        if (this.#last.get(key) === promise) this.#last.delete(key);
        resolve();
      },
    };
  }
}
