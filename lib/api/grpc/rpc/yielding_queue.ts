import { GRPC_LIMITS, type Timers } from "../../../base/mod.ts";

export type YieldingQueueOptions<Item> = {
  readonly timers: Timers;
  /** Returns the number of bytes written. It may call `close`. */
  readonly deliver: (item: Item) => number;
  /** Called after all items before it have been delivered. */
  readonly end: (error: Error) => void;
};

/**
 * Delivers items in order and yields to the event loop after every `GRPC_LIMITS.sliceBytes`. Items
 * are queued only while it yields.
 */
export class YieldingQueue<Item> {
  #queue: Item[] = [];
  #head = 0;
  #error: Error | undefined;
  #sliceBytes = 0;
  #isYielding = false;
  #isClosed = false;

  constructor(private readonly options: YieldingQueueOptions<Item>) {}

  get hasWaiting(): boolean {
    return this.#queue.length > 0;
  }

  push(item: Item): void {
    if (this.#isClosed) return;
    this.#queue.push(item);
    this.#drain();
  }

  end(error: Error): void {
    this.#error = error;
    this.#drain();
  }

  /** Discards queued items and ignores new ones. */
  close(): void {
    this.#isClosed = true;
    this.#clear();
  }

  #clear(): void {
    this.#queue = [];
    this.#head = 0;
  }

  #drain(): void {
    if (this.#isYielding || this.#isClosed) return;
    for (let item = this.#queue[this.#head]; item !== undefined; item = this.#queue[this.#head]) {
      if (this.#sliceBytes >= GRPC_LIMITS.sliceBytes) return this.#yield();
      this.#head++;
      this.#sliceBytes += this.options.deliver(item);
    }
    this.#clear();
    if (this.#error !== undefined && !this.#isClosed) this.options.end(this.#error);
  }

  #yield(): void {
    this.#isYielding = true;
    this.options.timers.after(0, () => {
      this.#isYielding = false;
      this.#sliceBytes = 0;
      this.#drain();
    });
  }
}
