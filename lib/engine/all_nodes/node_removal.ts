import { ConveyorError, type Millis, type NodeId, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { CallOptions, ControlPlane } from "../../cluster/node/api.ts";
import { getOwnedPartitions, getUnsettledPartitions } from "../../cluster/state/mod.ts";

/** A node's answer to the request to hand over its partitions. */
export type RetireResponse = {
  readonly deadLetters: number;
  /** Replayed dead letters that are not finished. They are not handed over. */
  readonly replays: number;
};

export type NodeRemovalOptions = {
  readonly plane: ControlPlane;
  readonly timers: Timers;
  /** Whether nothing is lost with the disk of the node. */
  readonly isDispensable?: (node: NodeId, options: CallOptions) => Promise<boolean>;
  /** Asks a node to hand its partitions over to `successors`. */
  readonly retire: (
    node: NodeId,
    successors: readonly NodeId[],
    options: CallOptions,
  ) => Promise<RetireResponse>;
};

const POLL_INTERVAL_MS: Millis = 200;
/** After this time, the caller gets the progress of the hand-over. */
const MAX_POLLS = 10;

/** Removes nodes from the cluster, without losing records that only they have. */
export class NodeRemoval {
  constructor(private readonly options: NodeRemovalOptions) {}

  /**
   * Returns the number of partitions that the node has not handed over yet; 0 once it is removed. Fails
   * with ConveyorError: `not_found`, `failed_precondition` (records or dead letters would be lost, unless
   * `force` is set, or the cluster would stop).
   */
  async remove(id: NodeId, force: boolean, options: CallOptions): Promise<number> {
    const { members } = await this.options.plane.status();
    const member = members.find(({ nodeId }) => nodeId === id);
    if (member === undefined) {
      throw new ConveyorError("not_found", `node ${id} is not a member of the cluster`);
    }
    if (!force && member.role !== "awaited") {
      const successors = members.filter(({ nodeId, healthy, role }) =>
        nodeId !== id && healthy && role !== "learner" && role !== "worker"
      );
      if (successors.length === 0) {
        throw new ConveyorError(
          "failed_precondition",
          `node ${id} is the only voter that responds and cannot be removed; add a node or start the ` +
            "others first",
        );
      }
      const silent = members.find(({ role, healthy }) => role === "worker" && !healthy);
      if (silent !== undefined && member.role !== "worker") {
        throw new ConveyorError(
          "failed_precondition",
          `worker ${silent.nodeId} does not respond, and node ${id} may have the only copy of its ` +
            "records: wait until the worker is back or removed, or use --force if both are gone for good",
        );
      }
      const pending = await this.#handOver(id, successors.map(({ nodeId }) => nodeId), options);
      if (pending > 0) return pending;
    }
    return await this.#remove(id, force, options);
  }

  async #handOver(
    id: NodeId,
    successors: readonly NodeId[],
    options: CallOptions,
  ): Promise<number> {
    const { timers, isDispensable } = this.options;
    for (let poll = 1;; poll++) {
      if (await this.#retire(id, successors, options) === undefined) return 0;
      const pending = await this.#countPartitions(id, options);
      if (pending === 0) {
        // Without partitions, only replays can make new dead letters.
        const { deadLetters, replays } = await this.#retire(id, successors, options) ??
          { deadLetters: 0, replays: 0 };
        if (replays === 0 && (deadLetters === 0 || await isDispensable?.(id, options))) return 0;
        const problem = deadLetters > 0
          ? `keeps ${deadLetters} dead letters, which would be lost: replay or discard them first`
          : `still delivers ${replays} replayed dead letters, which would be lost: wait for them`;
        if (deadLetters > 0 || poll === MAX_POLLS) {
          throw new ConveyorError("failed_precondition", `node ${id} ${problem}, or use --force`);
        }
      }
      if (poll === MAX_POLLS) return pending;
      await sleep(timers, POLL_INTERVAL_MS, options.signal);
    }
  }

  /** Undefined if the node does not respond, and other nodes have all that it had. */
  async #retire(
    id: NodeId,
    successors: readonly NodeId[],
    options: CallOptions,
  ): Promise<RetireResponse | undefined> {
    try {
      return await this.options.retire(id, successors, options);
    } catch (error) {
      if (!(error instanceof ConveyorError) || error.code === "cancelled") throw error;
      if (await this.options.isDispensable?.(id, options)) return undefined;
      const partitions = await this.#countPartitions(id, options);
      const records = partitions === 0
        ? "dead letters"
        : `records of up to ${partitions} partitions, and dead letters,`;
      throw new ConveyorError(
        "failed_precondition",
        `node ${id} does not respond, and ${records} that only it has would be lost, ` +
          "since no node is known to have copies of all: start it again, or use --force if it is " +
          "gone for good",
      );
    }
  }

  /** Partitions of which the node may have records. */
  #countPartitions(id: NodeId, options: CallOptions): Promise<number> {
    return this.options.plane.read(
      (state) => getOwnedPartitions(state, id).length + getUnsettledPartitions(state, id).length,
      { ...options, consistency: "linearizable" },
    );
  }

  async #remove(id: NodeId, force: boolean, options: CallOptions): Promise<number> {
    const { plane } = this.options;
    // A claim or a start can come between the hand-over and the removal.
    const keepsRecords = !force;
    try {
      await plane.changeMembers(
        { type: "remove", id, ...keepsRecords && { keepsRecords } },
        options,
      );
      return 0;
    } catch (error) {
      if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
      // The node may still deliver records; the leader waits until it can't.
      const partitions = await this.#countPartitions(id, options);
      if (partitions === 0) throw error;
      return partitions;
    }
  }
}
