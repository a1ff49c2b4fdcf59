import type { Millis, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import type { Roles } from "./claims.ts";
import type { Departures } from "./departures.ts";

const RETRY_MS: Millis = 50;

/**
 * Records without numbers move to the internal source when a single node becomes a cluster. That ends their open
 * batches, so it waits for them as a move to another node does.
 */
export class Renumbering {
  readonly #phases = new WeakMap<Partition, "draining" | "ready">();

  constructor(
    private readonly departures: Departures,
    private readonly roles: Pick<Roles, "sync">,
    private readonly timers: Timers,
  ) {}

  /** After false, the partition's role is checked again when its batches have ended. */
  mayStart(partition: Partition): boolean {
    if (partition.isRenumbering || partition.epoch === 0) return true;
    if (this.#phases.has(partition)) return this.#phases.get(partition) === "ready";
    if (!this.departures.isBusy(partition)) return true;
    this.#phases.set(partition, "draining");
    queueMicrotask(() => void this.#drain(partition));
    return false;
  }

  async #drain(partition: Partition): Promise<void> {
    const { sourceId, number, epoch } = partition;
    const partitions = [{ sourceId, partition: number, epoch }];
    const leave = (): Promise<void> => {
      this.#phases.set(partition, "ready");
      return this.roles.sync(partitions);
    };
    await this.departures.run({ cause: "eviction", partitions, leave, mustStay: () => false });
    // The run skips a partition that is already leaving for another node.
    await sleep(this.timers, RETRY_MS);
    this.#phases.delete(partition);
    await this.roles.sync(partitions);
  }
}
