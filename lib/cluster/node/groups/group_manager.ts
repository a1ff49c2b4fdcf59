import type { Cancel, Millis } from "../../../base/mod.ts";
import { countPendingSteps } from "../../state/mod.ts";
import type { ManagerParts } from "../manager_parts.ts";

const MAX_CONCURRENT_GROUPS = 64;
const MAX_CONCURRENT_STEPS = 16;
const RETRY_MS: Millis = 100;

/**
 * Rebalances consumer groups while this node is the leader. The state knows which groups have a
 * pending step; each `rebalance_group` command takes one. A command that finds no step has no effect,
 * so proposing too many is harmless.
 */
export class GroupManager {
  /** Groups with steps in the log. */
  readonly #active = new Set<string>();
  /** Incremented by `start`, to ignore proposals that return after a later start. */
  #run = 0;
  #isRunning = false;
  #cancelRetry: Cancel | undefined;

  constructor(private readonly options: ManagerParts) {}

  /** Call when this node becomes the leader. */
  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#run++;
    this.#rebalanceAll();
  }

  stop(): void {
    this.#isRunning = false;
    this.#active.clear();
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
  }

  /** Call after every applied entry. O(1) unless a group needs a step. */
  onApplied(): void {
    if (this.#isRunning && this.options.applier.state.groups.rebalancing.size > 0) {
      this.#rebalanceAll();
    }
  }

  #rebalanceAll(): void {
    if (this.#cancelRetry !== undefined) return;
    for (const groupId of this.options.applier.state.groups.rebalancing) {
      if (this.#active.size >= MAX_CONCURRENT_GROUPS) return;
      if (!this.#active.has(groupId)) this.#rebalance(groupId);
    }
  }

  async #rebalance(groupId: string): Promise<void> {
    const { applier, propose } = this.options;
    const run = this.#run;
    this.#active.add(groupId);
    const steps = Math.min(countPendingSteps(applier.state, groupId), MAX_CONCURRENT_STEPS);
    const proposals = Array.from(
      { length: steps },
      () => propose({ type: "rebalance_group", groupId }),
    );
    const results = await Promise.allSettled(proposals);
    if (run !== this.#run || !this.#isRunning) return;
    this.#active.delete(groupId);
    if (results.every(({ status }) => status === "fulfilled")) this.#rebalanceAll();
    else this.#scheduleRetry();
  }

  /** Pauses all proposals, because the log may be overloaded. */
  #scheduleRetry(): void {
    this.#cancelRetry ??= this.options.timers.after(RETRY_MS, () => {
      this.#cancelRetry = undefined;
      this.#rebalanceAll();
    });
  }
}
