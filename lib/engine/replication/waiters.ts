import { Queue } from "../../base/mod.ts";
import type { LogId } from "./core/mod.ts";

export type Waiter = {
  /** Done when all entries up to this number have a copy. */
  readonly upTo: bigint;
  readonly done: (isCopied: boolean) => void;
  readonly onSlow?: () => void;
};

/** What waits for copies, in the order of the numbers. */
export class Waiters {
  readonly #logs = new Map<LogId, { readonly queue: Queue<Waiter>; onSlow?: Waiter["onSlow"] }>();

  get isEmpty(): boolean {
    return this.#logs.size === 0;
  }

  add(log: LogId, waiter: Waiter): void {
    const waiting = this.#logs.getOrInsertComputed(log, () => ({ queue: new Queue<Waiter>() }));
    waiting.queue.push(waiter);
    waiting.onSlow = waiter.onSlow ?? waiting.onSlow;
  }

  /** Without `upTo`, all of them fail. */
  release(log: LogId, upTo?: bigint): void {
    const { queue } = this.#logs.get(log) ?? {};
    while (queue?.first !== undefined && queue.first.upTo <= (upTo ?? queue.first.upTo)) {
      queue.shift()?.done(upTo !== undefined);
    }
    if (queue?.first === undefined) this.#logs.delete(log);
  }

  failAll(): void {
    for (const log of this.#logs.keys()) this.release(log);
  }

  /** Tells the last push of each log that no node takes copies. */
  reportSlow(): void {
    for (const { onSlow } of this.#logs.values()) onSlow?.();
  }
}
