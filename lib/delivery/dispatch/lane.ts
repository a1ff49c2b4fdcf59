/**
 * The batches of one partition that are in progress. When a stage is removed, which starts a new
 * generation of the pipeline, they start again at the first stage: in order, and before any new batch.
 */
export class Lane {
  /** Whether the partition waits for its turn to start batches. */
  isQueued = false;
  #batches = 0;
  /** In which the newest batch has started. */
  #generation = 0;
  #last: Promise<void> = Promise.resolve();
  #restarts = 0;

  get batches(): number {
    return this.#batches;
  }

  mayStart(generation: number): boolean {
    return this.#batches === 0 || this.#generation === generation;
  }

  /** Call `end` of the result when the batch is finished. */
  start(generation: number): LaneBatch {
    const previous = this.#last;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#last = previous.then(() => promise);
    this.#generation = generation;
    this.#batches++;
    let restarts = this.#restarts;
    return {
      previous,
      mustRepeat: (wasAborted) => {
        // A sink that has got an earlier batch again needs this one again too.
        const mustRepeat = wasAborted || restarts !== this.#restarts;
        if (mustRepeat) restarts = ++this.#restarts;
        return mustRepeat;
      },
      end: () => {
        this.#batches--;
        resolve();
      },
    };
  }
}

export type LaneBatch = {
  /** Resolves once the earlier batches have ended. */
  readonly previous: Promise<void>;
  /** For a batch of an old generation, after `previous`. */
  readonly mustRepeat: (wasAborted: boolean) => boolean;
  readonly end: () => void;
};
