import { ConveyorError, FatalError, type Millis } from "../../base/mod.ts";
import type { DiskUse, RecordStore } from "../../cluster/storage/mod.ts";
import type { LogEnv } from "../../base/telemetry/mod.ts";

export type StoreRepairOptions = LogEnv & {
  readonly store: RecordStore;
  /** The store has lost acknowledged records: the node must stop. */
  readonly onFatal: (error: FatalError) => void;
};

const RETRY_INTERVAL_MS: Millis = 500;

/** What callers wait for: a working store, or disk space for a use. */
type WaitReason = "repair" | DiskUse;

/**
 * Repairs the record store after a failed write, and waits for free disk space. Concurrent callers with
 * the same reason share one attempt.
 */
export class StoreRepair {
  readonly #waits = new Map<WaitReason, Promise<boolean>>();
  readonly #wakeUps = new Set<() => void>();
  #isStopped = false;
  #problem = { reason: "", since: 0 };

  constructor(private readonly options: StoreRepairOptions) {}

  /** Whether the store has a problem that blocks records. */
  get isActive(): boolean {
    return this.#waits.size > 0;
  }

  /** Undefined unless it is active. */
  get problem(): { readonly reason: string; readonly since: Millis } | undefined {
    return this.isActive ? this.#problem : undefined;
  }

  /**
   * Resolves with true once the write that failed with `error` can be repeated, with false when the
   * node stops. Throws `error` if it is not a disk failure.
   */
  waitForRepair(error: unknown): Promise<boolean> {
    if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
    return this.#waitFor("repair", error.message, () => true);
  }

  /** Resolves with true once the disk has space, with false when the node stops. */
  waitForDiskSpace(use: DiskUse): Promise<boolean> {
    const { store } = this.options;
    const problem = store.failed && this.problem?.reason || "the disk is nearly full";
    return this.#waitFor(use, problem, () => store.hasDiskSpace(use, 0));
  }

  stop(): void {
    this.#isStopped = true;
    for (const wakeUp of this.#wakeUps) wakeUp();
  }

  #waitFor(reason: WaitReason, problem: string, isMet: () => boolean): Promise<boolean> {
    const current = this.#waits.get(reason);
    if (current !== undefined) return current;
    this.#problem = { reason: problem, since: this.problem?.since ?? this.options.clock.wall() };
    const wait = this.#retry(reason, problem, isMet).finally(() => this.#waits.delete(reason));
    this.#waits.set(reason, wait);
    return wait;
  }

  async #retry(reason: WaitReason, problem: string, isMet: () => boolean): Promise<boolean> {
    const { store, logger, onFatal } = this.options;
    logger.error("records are blocked: cannot write to disk", { error: problem, need: reason });
    while (!this.#isStopped) {
      try {
        if (store.failed) await store.repair();
        if (!store.failed && isMet()) {
          logger.info("records are no longer blocked: can write to disk", { need: reason });
          return true;
        }
      } catch (error) {
        if (error instanceof FatalError) {
          onFatal(error);
          return false;
        }
      }
      await this.#sleep();
    }
    return false;
  }

  async #sleep(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wakeUps.add(resolve);
    const cancel = this.options.timers.after(RETRY_INTERVAL_MS, resolve);
    await promise;
    cancel();
    this.#wakeUps.delete(resolve);
  }
}
