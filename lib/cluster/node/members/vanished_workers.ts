import {
  type Cancel,
  type Millis,
  type NodeId,
  type Timers,
  WORKER_LIMITS,
} from "../../../base/mod.ts";
import type { Applier } from "../consensus/applier.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

export type VanishedWorkersOptions = {
  readonly applier: Pick<Applier, "state">;
  readonly timers: Timers;
  readonly logger: BasicLogger;
  readonly ownerTimeoutMs: Millis;
  readonly isHealthy: (id: NodeId) => boolean;
  readonly remove: (id: NodeId) => Promise<unknown>;
};

const CHECKS_PER_TIMEOUT = 5;

/** Removes silent workers while this node is the leader. A cluster without workers has no timer. */
export class VanishedWorkers {
  /** Counts checks, not time: a pause of the leader is no silence of its workers. */
  #silentChecks = new Map<NodeId, number>();
  #isRunning = false;
  #isRemoving = false;
  #cancelCheck: Cancel | undefined;

  constructor(private readonly options: VanishedWorkersOptions) {}

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    // Frequent elections must not put a removal off. A worker that is known to be away gets one more timeout.
    const checks = (WORKER_LIMITS.silentTimeouts - 1) * CHECKS_PER_TIMEOUT;
    const away = this.options.applier.state.presences.filter(({ isAway }) => isAway);
    this.#silentChecks = new Map(away.map(({ nodeId }) => [nodeId, checks]));
    this.schedule();
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    this.#silentChecks.clear();
  }

  /** Call after every applied entry. */
  schedule(): void {
    const { applier, timers, ownerTimeoutMs } = this.options;
    if (!this.#isRunning || applier.state.removedNodes.workers.current.length === 0) return;
    this.#cancelCheck ??= timers.after(ownerTimeoutMs / CHECKS_PER_TIMEOUT, () => {
      this.#cancelCheck = undefined;
      this.#countSilences();
      if (!this.#isRemoving) void this.#removeOverdue();
      this.schedule();
    });
  }

  #countSilences(): void {
    const { applier, isHealthy } = this.options;
    const silent = applier.state.removedNodes.workers.current.filter((it) => !isHealthy(it.nodeId));
    this.#silentChecks = new Map(
      silent.map(({ nodeId }) => [nodeId, (this.#silentChecks.get(nodeId) ?? 0) + 1]),
    );
  }

  async #removeOverdue(): Promise<void> {
    const { applier, logger, isHealthy, remove } = this.options;
    this.#isRemoving = true;
    for (const [id, checks] of this.#silentChecks) {
      if (checks < WORKER_LIMITS.silentTimeouts * CHECKS_PER_TIMEOUT || isHealthy(id)) continue;
      // The next check repeats a failed removal.
      await remove(id).catch(() => {});
      if (applier.state.removedNodes.has(id)) {
        logger.warn("removed a silent worker", { worker: id });
      }
    }
    this.#isRemoving = false;
  }
}
