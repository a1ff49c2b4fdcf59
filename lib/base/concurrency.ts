/** Bounded concurrency. Separate from `mod.ts`, since pure folders may not wait. */
import { Queue } from "./queue.ts";

/** Limits how many tasks run at the same time. */
export class Semaphore {
  readonly #waiting = new Queue<() => void>();

  constructor(private free: number) {}

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.free > 0) this.free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      this.#release();
    }
  }

  /** Allows one more task until `ended` resolves, in place of one that waits for a long time. */
  widenUntil(ended: Promise<void>): void {
    this.#release();
    void ended.then(() => this.free--);
  }

  #release(): void {
    const next = this.free < 0 ? undefined : this.#waiting.shift();
    if (next === undefined) this.free++;
    else next();
  }
}

/** Like `Promise.all(items.map(map))`, with at most `limit` concurrent calls. */
export function mapConcurrently<T, R>(
  limit: number,
  items: readonly T[],
  map: (item: T) => Promise<R>,
): Promise<R[]> {
  const semaphore = new Semaphore(limit);
  return Promise.all(items.map((item) => semaphore.run(() => map(item))));
}

/** Runs up to `limit` tasks at a time. After a failure it starts no more, and throws when all have ended. */
export async function forEachAtOnce<T>(
  items: readonly T[],
  limit: number,
  task: (item: T) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = [];
  let next = 0;
  const work = async () => {
    try {
      while (next < items.length && errors.length === 0) await task(items[next++] as T);
    } catch (error) {
      errors.push(error);
    }
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, work));
  if (errors.length > 0) throw errors[0];
}
