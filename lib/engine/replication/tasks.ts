import { ConveyorError } from "../../base/mod.ts";
import type { LogEpoch, OwnerEffect, Task } from "./core/mod.ts";
import { inPartitionBatches, type PartitionEpoch } from "../../cluster/state/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import type { HandOver } from "../ownership/hand_over.ts";
import { idOf, partitionKey } from "../ownership/partition_queue.ts";
import type { CopyRecovery } from "./records/copy_recovery.ts";

export type TasksOptions = NodeParts & {
  readonly handOver: HandOver;
  readonly recovery: CopyRecovery;
};

/** Earlier failures are normal: the new owner may not know of its partitions yet. */
const LOGGED_FAILURES = 5;

/** Makes one attempt at a task of the core. */
export class Tasks {
  #lastError = "";

  constructor(private readonly options: TasksOptions) {}

  /** Returns the partitions whose owner has got all copies. The views of partitions show every other result. */
  async run(
    { task, partitions, failures }: Extract<OwnerEffect, { type: "run" }>,
  ): Promise<LogEpoch[]> {
    try {
      const ids = partitions.map(({ log, epoch }) => ({ ...idOf(log), epoch }));
      const finished = await this.#attempt(task, ids) ?? [];
      return finished.map((id) => ({ log: partitionKey(id), epoch: id.epoch }));
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      if (
        task === "send_records" && failures >= LOGGED_FAILURES && error.message !== this.#lastError
      ) {
        this.#lastError = error.message;
        this.options.logger.warn("cannot hand records over to their owner; retrying", {
          error: error.message,
        });
      }
      return [];
    }
  }

  async #attempt(
    task: Task,
    ids: readonly PartitionEpoch[],
  ): Promise<readonly PartitionEpoch[] | void> {
    const { nodeId, plane, handOver, recovery } = this.options;
    if (task === "send_records") return await handOver.send(ids);
    if (task === "send_copies" || task === "take_copies") return await recovery.handOver(ids);
    // In the turn of the effect, so these are the nodes that the core knows.
    const { revision: knownRevision, removedNodes: { removalCount } } = plane.localState;
    const fence = { removalCount, ...task === "excuse" && { knownRevision } };
    for (const partitions of inPartitionBatches(ids)) {
      await plane.propose(
        task === "settle"
          ? { type: "settle_partitions", nodeId, partitions }
          : { type: "set_copies", nodeId, change: task, partitions, ...fence },
      );
    }
    // This node may apply the commands later than the leader.
    await plane.read(() => {}, { consistency: "linearizable" });
  }
}
