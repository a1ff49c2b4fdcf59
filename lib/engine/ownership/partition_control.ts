import { ConveyorError, COPY_LIMITS, type Millis, type NodeId } from "../../base/mod.ts";
import { pollUntil, waitAtMost } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import {
  getOwnedPartitions,
  getOwnership,
  inPartitionBatches,
  isOnTwoDisks,
  type PartitionEpoch,
  type PartitionId,
  publicSourceOf,
  type SourcePosition,
} from "../../cluster/state/mod.ts";
import type { Claims, Roles } from "./claims.ts";
import type { Departures } from "./departures.ts";
import type { OwnerLease } from "./owner_lease.ts";
import type { StoreParts } from "../store_parts.ts";

export type PartitionControlOptions = StoreParts & {
  readonly claims: Claims;
  readonly roles: Roles;
  readonly departures: Departures;
  readonly copyStore: { has(id: PartitionId): boolean };
  readonly placement: { readonly isPossible: boolean; isPushed(sourceId: string): boolean };
  /** The other voters that are not away. */
  readonly holders: { readonly present: readonly NodeId[] };
  readonly lease: OwnerLease;
  /** Stores what built-in sources have read. */
  readonly storeRead: () => Promise<void>;
  /** Ends the calls of services that are in progress. */
  readonly abortCalls: () => void;
};

/** `retire` returns after this time, and the hand-over continues. */
const RETIRE_ANSWER_MS: Millis = 200;
/** A reset or a release waits so long for the commit of finished records. */
const COMMIT_WAIT_MS: Millis = 1_000;
const POLL_MS: Millis = 20;

/** Takes and gives up partitions on request: for built-in sources, for resets, and before a removal or a stop. */
export class PartitionControl {
  constructor(private readonly options: PartitionControlOptions) {}

  /** Claims partitions of built-in sources. The leader refuses to replace an owner that is alive. */
  async claim(ids: readonly PartitionId[]): Promise<void> {
    const { nodeId, plane, pipelines, claims } = this.options;
    pipelines.update(plane.localState);
    // A source that has not stopped yet must not bring back the partitions of a deleted pipeline.
    const read = ids.filter((id) =>
      pipelines.allPipelinesOf(plane.localState, publicSourceOf(id.sourceId)).length > 0
    );
    await claims.claim(read, (owner) => owner !== nodeId);
  }

  /** Returns the partitions whose records this node may accept now. */
  async findConfirmed(sourceId: string, numbers: readonly number[]): Promise<Partition[]> {
    const { buffer, roles, lease } = this.options;
    if (numbers.length === 0 || !await lease.renewIfExpired()) return [];
    // After a restart, partitions without records have no role yet.
    await roles.sync(numbers.map((partition) => ({ sourceId, partition })));
    return numbers.flatMap((number) => buffer.findPartition(sourceId, number) ?? [])
      .filter((partition) => roles.isOwner(partition));
  }

  /**
   * Sets the committed offset of a partition that this node owns. Fails with `failed_precondition` while
   * its records are not finished.
   */
  async resetOffset(
    id: PartitionId,
    offset: bigint,
    options: CallOptions,
    position?: SourcePosition,
  ): Promise<void> {
    const { nodeId, plane, roles } = this.options;
    await this.#prepare([id]);
    const partition = this.#finished(id);
    await roles.whileFenced([partition], async () => {
      await plane.propose(
        {
          type: "reset_partition_offset",
          nodeId,
          ...partition,
          offset,
          ...(position && { position }),
        },
        options,
      );
      // This node may apply the command later than the leader.
      await plane.read(() => {}, { consistency: "linearizable" });
    });
  }

  /** Gives up partitions that this node owns. Fails as `resetOffset`. */
  async release(ids: readonly PartitionId[], options: CallOptions): Promise<void> {
    const { nodeId, plane, roles } = this.options;
    await this.#prepare(ids);
    const owned = ids.map((id) => this.#finished(id));
    await roles.whileFenced(owned, async () => {
      await this.#proposeRelease(owned, options);
      const released = owned.map((id) => ({
        ...id,
        epoch: getOwnership(plane.localState, id).epoch,
      }));
      for (const partitions of inPartitionBatches(released)) {
        await plane.propose({ type: "settle_partitions", nodeId, partitions }, options);
      }
    });
  }

  /** Hands over partitions of pipelines that belong to another node. Returns whether it has found any. */
  async leaveFixed(): Promise<boolean> {
    const { nodeId, plane, pipelines } = this.options;
    if (!pipelines.hasFixedNodes) return false;
    const mustStay = ({ sourceId }: PartitionId): boolean =>
      (pipelines.nodeFor(plane.localState, publicSourceOf(sourceId)) ?? nodeId) === nodeId;
    return await this.#evict(mustStay);
  }

  /** Hands all partitions over to other nodes. Call it regularly until this node is removed. */
  async retire(successors: readonly NodeId[]): Promise<void> {
    const { nodeId, plane, claims, pipelines, buffer, timers } = this.options;
    claims.retire(successors);
    await plane.read(() => {}, { consistency: "linearizable" });
    // It would come back at once, and its deliveries would start again.
    const mustStay = ({ sourceId, partition }: PartitionId): boolean =>
      pipelines.nodeFor(plane.localState, publicSourceOf(sourceId)) === nodeId &&
      buffer.findPartition(sourceId, partition)?.isEmpty === false;
    await waitAtMost(timers, RETIRE_ANSWER_MS, this.#evict(mustStay));
  }

  /**
   * Gives up the pushed partitions that another node can continue, so that their sources need not wait for the
   * timeout of this node. If that fails, they do. Call it when delivery has ended and offsets are committed.
   */
  async leaveAtStop(): Promise<void> {
    const { plane, buffer, placement, holders, departures, timers } = this.options;
    if (!placement.isPossible) return;
    const isEmpty = ({ sourceId, partition }: PartitionId): boolean =>
      buffer.findPartition(sourceId, partition)?.isHandedOver ?? true;
    const mustStay = (id: PartitionId): boolean =>
      !isEmpty(id) && !isOnTwoDisks(plane.localState, getOwnership(plane.localState, id));
    await departures.run({
      cause: "stop",
      partitions: this.#findOwned().filter(({ sourceId }) => placement.isPushed(sourceId)),
      mustStay,
      heirsOf: () => holders.present,
      leave: async (leaving) => {
        const late = new AbortController();
        const cancel = timers.after(COPY_LIMITS.leaveMs, () => late.abort());
        try {
          await this.#giveUp(leaving, false, { signal: late.signal });
          await this.#waitUntilSettled(leaving.filter(isEmpty), late.signal);
        } catch (error) {
          if (!(error instanceof ConveyorError)) throw error;
        } finally {
          cancel();
        }
      },
    });
  }

  /** Until this node has settled, the next owner waits for it, and no client can change the offset. */
  async #waitUntilSettled(ids: readonly PartitionId[], signal: AbortSignal): Promise<void> {
    const { nodeId, plane, timers } = this.options;
    const isSettled = (id: PartitionId): boolean =>
      !getOwnership(plane.localState, id).earlier.includes(nodeId);
    await pollUntil(timers, () => ids.every(isSettled), { intervalMs: POLL_MS, signal });
  }

  #findOwned(): PartitionEpoch[] {
    const { nodeId, plane } = this.options;
    return getOwnedPartitions(plane.localState, nodeId)
      .map(({ sourceId, partition, epoch }) => ({ sourceId, partition, epoch }));
  }

  /** Returns whether any partition had to leave. */
  async #evict(mustStay: (id: PartitionId) => boolean): Promise<boolean> {
    const { departures, holders } = this.options;
    const partitions = this.#findOwned().filter((id) => !mustStay(id));
    await departures.run({
      cause: "eviction",
      partitions,
      mustStay,
      heirsOf: () => holders.present,
      leave: (leaving, isForced) => this.#giveUp(leaving, isForced),
    });
    return partitions.length > 0;
  }

  /** Gives up partitions that may have records here, which then have to be handed over. */
  async #giveUp(
    owned: readonly PartitionEpoch[],
    isForced: boolean,
    options: CallOptions = {},
  ): Promise<void> {
    const { plane, roles, storeRead, abortCalls } = this.options;
    if (isForced) await storeRead();
    // Fencing an epoch that has ended meanwhile would also end the next one.
    const current = owned.filter((id) => getOwnership(plane.localState, id).epoch === id.epoch);
    if (current.length === 0) return;
    await roles.whileFenced(current, () => {
      if (isForced) abortCalls();
      return this.#proposeRelease(current, options);
    });
  }

  async #proposeRelease(owned: readonly PartitionEpoch[], options: CallOptions): Promise<void> {
    const { nodeId, plane } = this.options;
    for (const partitions of inPartitionBatches(owned)) {
      await plane.propose({ type: "release_partitions", nodeId, partitions }, options);
    }
    // This node may apply the commands later than the leader.
    await plane.read(() => {}, { ...options, consistency: "linearizable" });
  }

  async #prepare(ids: readonly PartitionId[]): Promise<void> {
    // After a restart, partitions without records aren't known yet.
    await this.options.claims.findOwners(ids, () => false);
    await this.#waitForCommits(ids);
    // An idle node lets its lease expire.
    await this.options.lease.renewIfExpired();
  }

  async #waitForCommits(ids: readonly PartitionId[]): Promise<void> {
    const { buffer, timers } = this.options;
    const partitions = ids.flatMap((id) => buffer.findPartition(id.sourceId, id.partition) ?? []);
    const limit = { intervalMs: POLL_MS, timeoutMs: COMMIT_WAIT_MS };
    await pollUntil(timers, () => !partitions.some(awaitsCommit), limit);
  }

  /** The epoch of an own partition without records. */
  #finished({ sourceId, partition: number }: PartitionId): PartitionEpoch {
    const partition = this.options.buffer.source(sourceId).partition(number);
    const name = `partition ${number} of source ${JSON.stringify(publicSourceOf(sourceId))}`;
    if (!this.options.roles.isOwner(partition)) {
      throw new ConveyorError("unavailable", `${name} gets another owner; try again`);
    }
    // A release or a reset would void the copies that have not become its records yet.
    const lacksRecords = partition.hasEarlierOwners &&
      this.options.copyStore.has({ sourceId, partition: number });
    if (partition.isEmpty && !lacksRecords) {
      return { sourceId, partition: number, epoch: partition.epoch };
    }
    if (awaitsCommit(partition)) {
      throw new ConveyorError("unavailable", `${name} is committing its offset; try again`);
    }
    const message = `${name} has records that are not finished on node ${this.options.nodeId}; ` +
      "disable their pipelines with --drain, or delete them";
    throw new ConveyorError("failed_precondition", message);
  }
}

/** Whether all records of the partition are finished, and stay only until their offset is committed. */
function awaitsCommit(partition: Partition): boolean {
  const { numbered, unnumbered } = partition;
  if (numbered.isEmpty || !unnumbered.isEmpty) return false;
  return partition.finishedOffset() >= numbered.lastNumber;
}
