import type { StageRecord } from "../services/stage_service.ts";

/** A place in the order in which batches of one partition pass a stage. */
export type Turn = {
  /** Resolves when the batches before it have passed; undefined if there are none. */
  readonly previous: Promise<void> | undefined;
  /** Lets the next batch pass. */
  readonly end: () => void;
  /** Records with which later batches wait for the stage. */
  readonly getLaterRecords: () => readonly StageRecord[];
};

type Place = {
  readonly passed: Promise<void>;
  readonly getRecords: () => readonly StageRecord[];
  next?: Place | undefined;
};

/** Lets the batches of each partition pass a stage in the order in which they have started. */
export class TurnQueue<Key> {
  readonly #last = new Map<Key, Place>();

  take(key: Key, getRecords: Place["getRecords"]): Turn {
    const previous = this.#last.get(key);
    const { promise, resolve } = Promise.withResolvers<void>();
    const place: Place = { passed: promise, getRecords };
    if (previous !== undefined) previous.next = place;
    this.#last.set(key, place);
    return {
      previous: previous?.passed,
      getLaterRecords: () => [...recordsFrom(place.next)],
      end: () => {
        if (this.#last.get(key) === place) this.#last.delete(key);
        // Else a place that awaits collection would retain all later batches.
        place.next = undefined;
        resolve();
      },
    };
  }
}

function* recordsFrom(first: Place | undefined): Generator<StageRecord> {
  for (let place = first; place !== undefined; place = place.next) yield* place.getRecords();
}
