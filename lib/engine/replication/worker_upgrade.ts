import type { Revision } from "../../base/mod.ts";
import { findWorker } from "../../cluster/state/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import { isCopied } from "./core/mod.ts";
import type { OwnerDriver } from "./owner_driver.ts";
import type { WorkerKeys } from "./records/worker_keys.ts";

export type WorkerUpgradeOptions = NodeParts & {
  readonly driver: OwnerDriver;
  readonly keys: WorkerKeys;
};

/** What a worker does while its cluster has feature version 7, in which its disk counts as one of two. */
export class WorkerUpgrade {
  constructor(private readonly options: WorkerUpgradeOptions) {}

  /** Whether all that it has accepted, also as a program of 0.7.0, has its copies. O(partitions). */
  get isOnVoters(): boolean {
    const { buffer, driver, keys } = this.options;
    return driver.core.letters.isComplete && !driver.core.hasGaps && !keys.isPending &&
      [...buffer.partitions()].every((it) => it.isEmpty || this.#isCopied(it));
  }

  get mustConfirmLetters(): boolean {
    return this.#uncopiedSince > 0;
  }

  /** After a voter has lost its disk, version 7 removes the worker only with this confirmation. */
  async confirmLetters(): Promise<void> {
    const { nodeId, plane, driver } = this.options;
    if (!driver.core.letters.isComplete) return;
    await plane.propose({ type: "confirm_worker", nodeId, uncopiedSince: this.#uncopiedSince });
  }

  get #uncopiedSince(): Revision {
    const { nodeId, plane } = this.options;
    return findWorker(plane.localState.removedNodes.workers, nodeId)?.uncopiedSince ?? 0;
  }

  /** Under load, some records always wait for their copies. Those are not accepted yet. */
  #isCopied(partition: Partition): boolean {
    const ranges = this.options.driver.rangesOf(partition);
    if (ranges === undefined) return false;
    return ranges.filter((range) => !isCopied(range))
      .flatMap(({ first, last }) => [...partition.numbered.partsIn(first, last)])
      .every(({ run }) => run.awaitsCopy || run.provisional !== undefined);
  }
}
