import type { Clock, Millis, Timers } from "../../lib/base/mod.ts";
import type { LogBatch, LogStore } from "../../lib/cluster/storage/mod.ts";
import type { Random } from "./random.ts";
import type { WriteScheduler } from "../support/storage/memory/write_scheduler.ts";

/** Current behaviour of a machine's disk. */
export type DiskConditions = {
  /** Mean duration of a write. */
  delay: Millis;
  /** Probability that the next write fails. */
  failure: number;
  /** Writes that start before this time wait for it. */
  hangsUntil?: Millis;
};

type Write = {
  readonly write: () => void;
  readonly reject: (error: Error) => void;
  state: "running" | "written" | "lost";
};

/** The writes of one process to its disk. */
export class DiskSession {
  readonly #timers: Clock & Timers;
  readonly #random: Random;
  readonly #conditions: DiskConditions;
  readonly #run: (work: () => void) => void;
  /** Whether a write of this process has failed as an injected fault. */
  #failed = false;
  #crashed = false;
  readonly #writes = new Set<Write>();

  constructor(options: {
    timers: Clock & Timers;
    random: Random;
    conditions: DiskConditions;
    /** Runs callbacks in the process. */
    run: (work: () => void) => void;
  }) {
    this.#timers = options.timers;
    this.#random = options.random;
    this.#conditions = options.conditions;
    this.#run = options.run;
  }

  get hasFailed(): boolean {
    return this.#failed;
  }

  /** The data is on disk some time before the promise resolves; after a crash it may be lost. */
  readonly sync: WriteScheduler = (write) =>
    new Promise((resolve, reject) => {
      if (this.#crashed) return;
      const running: Write = { write, reject, state: "running" };
      this.#writes.add(running);
      if (this.#random.chance(this.#conditions.failure)) return this.#failLater(running);
      const hangMs = Math.max(0, (this.#conditions.hangsUntil ?? 0) - this.#timers.monotonic());
      const total = hangMs + this.#random.exponential(this.#conditions.delay);
      const writeDelay = total * this.#random.next();
      this.#timers.after(writeDelay, () => this.#complete(running));
      this.#timers.after(total, () => {
        if (!this.#writes.delete(running)) return;
        this.#run(resolve);
      });
    });

  #complete(write: Write): void {
    if (write.state !== "running") return;
    write.state = "written";
    try {
      write.write();
    } catch (error) {
      // The store rejects invalid writes; this is a bug of the node, not a disk failure.
      if (this.#writes.delete(write)) this.#run(() => write.reject(error as Error));
    }
  }

  #failLater(write: Write): void {
    this.#failed = true;
    this.#timers.after(this.#random.exponential(this.#conditions.delay), () => {
      if (!this.#writes.delete(write)) return;
      if (this.#random.chance(0.5)) this.#complete(write);
      this.#run(() => write.reject(new Error("simulated write error")));
    });
  }

  /** Each running write of the crashed process is either completed or lost. */
  crash(): void {
    this.#crashed = true;
    for (const write of this.#writes) {
      if (this.#random.chance(0.5)) this.#complete(write);
      else write.state = "lost";
    }
    this.#writes.clear();
  }
}

/** A log store that writes some batches in two parts, so that a crash can occur in between. */
export function splitWrites(store: LogStore, random: Random): LogStore {
  return {
    recover: (visit) => store.recover(visit),
    read: (from, to, maxBytes) => store.read(from, to, maxBytes),
    compact: (base) => store.compact(base),
    reset: (base) => store.reset(base),
    async append(batch: LogBatch) {
      const { entries, commitIndex } = batch;
      if (entries.length < 2 || random.chance(0.7)) return await store.append(batch);
      const cut = random.integer(1, entries.length);
      await store.append({ ...batch, entries: entries.slice(0, cut) });
      await store.append({
        hardState: undefined,
        entries: entries.slice(cut),
        commitIndex,
      });
    },
  };
}
