import { ConveyorError, type Millis, type NodeId } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Partition } from "../../buffer/mod.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import {
  getOwnedPartitions,
  getOwnership,
  inPartitionBatches,
  type PartitionEpoch,
  type PartitionId,
  publicSourceOf,
  type SourcePosition,
} from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import type { PipelineView } from "../../routing/pipeline_view.ts";
import type { Claims, Roles } from "./claims.ts";
import type { OwnerLease } from "./owner_lease.ts";
import { planSource } from "./source_plan.ts";

export type PartitionControlOptions = NodeParts & {
  readonly pipelines: PipelineView;
  readonly claims: Claims;
  readonly roles: Roles;
  readonly lease: OwnerLease;
  /** Stores what built-in sources have read. */
  readonly storeRead: () => Promise<void>;
  /** Ends the calls of services that are in progress. */
  readonly abortCalls: () => void;
};

/** A node that is silent for so long gets no partitions of built-in sources. */
const ABSENCE_MS: Millis = 10_000;
/** A reset or a release waits so long for the commit of finished records. */
const COMMIT_WAIT_MS: Millis = 1_000;
const POLL_MS: Millis = 20;

/** Takes and gives up partitions on request: for built-in sources, for resets, and before a removal. */
export class PartitionControl {
  constructor(private readonly options: PartitionControlOptions) {}

  /**
   * Claims this node's share of the partitions of a built-in source, as far as they have no owner or
   * their owner is gone. Returns those that this node owns, and stays their owner while this is called
   * every few seconds. `surplus` has those that exceed its share.
   *
   * A source with `isLocal` belongs to the machine of its first owner.
   */
  async claim(
    sourceId: string,
    numbers: readonly number[],
    isLocal: boolean,
  ): Promise<{ readonly owned: readonly Partition[]; readonly surplus: readonly number[] }> {
    const { nodeId, plane: { localState } } = this.options;
    const ownerOf = (partition: number) => getOwnership(localState, { sourceId, partition }).owner;
    const share = new Set(await this.#shareOf(sourceId, numbers, isLocal, ownerOf));
    const owned = await this.#claim(sourceId, [...share]);
    const surplus = numbers.filter((number) => !share.has(number) && ownerOf(number) === nodeId);
    return { owned, surplus };
  }

  async #shareOf(
    sourceId: string,
    numbers: readonly number[],
    isLocal: boolean,
    ownerOf: (number: number) => NodeId | undefined,
  ): Promise<readonly number[]> {
    const { nodeId, plane } = this.options;
    const fixed = this.options.pipelines.nodeFor(plane.localState, sourceId);
    if (fixed !== undefined) return fixed === nodeId ? numbers : [];
    if (isLocal) return numbers.filter((number) => (ownerOf(number) ?? nodeId) === nodeId);
    const { members } = await plane.status();
    // The times are on the clock of the leader.
    const now = Math.max(...members.map(({ lastContact = -Infinity }) => lastContact));
    const nodes = members.filter(({ role, lastContact = -Infinity }) =>
      now - lastContact < ABSENCE_MS && role !== "learner" && role !== "awaited"
    );
    return planSource(sourceId, numbers, nodes.map((it) => it.nodeId), ownerOf).get(nodeId) ?? [];
  }

  async #claim(sourceId: string, numbers: readonly number[]): Promise<readonly Partition[]> {
    const ids = numbers.map((partition) => ({ sourceId, partition }));
    const { nodeId, plane } = this.options;
    this.options.pipelines.update(plane.localState);
    // A source that has not stopped yet must not bring back the partitions of a deleted pipeline.
    if (this.options.pipelines.allPipelinesOf(plane.localState, sourceId).length === 0) return [];
    // The leader refuses to replace an owner that is alive.
    const owners = await this.options.claims.findOwners(ids, (owner) => owner !== nodeId);
    if (
      !owners.some(({ owner }) => owner === nodeId) || !await this.options.lease.renewIfExpired()
    ) {
      return [];
    }
    return numbers.map((number) => this.options.buffer.source(sourceId).partition(number))
      .filter((partition) => this.options.roles.isOwner(partition));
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

  /** Hands over partitions of pipelines that belong to another node. */
  async leaveFixed(): Promise<void> {
    const { nodeId, plane, pipelines } = this.options;
    if (!pipelines.hasFixedNodes) return;
    const misplaced = getOwnedPartitions(plane.localState, nodeId).filter(({ sourceId }) =>
      (pipelines.nodeFor(plane.localState, publicSourceOf(sourceId)) ?? nodeId) !== nodeId
    );
    await this.#giveUp(misplaced);
  }

  /** Hands all partitions over to other nodes. Call it regularly until this node is removed. */
  async retire(successors: readonly NodeId[]): Promise<void> {
    const { nodeId, plane, claims, pipelines, buffer } = this.options;
    claims.retire(successors);
    await plane.read(() => {}, { consistency: "linearizable" });
    // It would come back at once, and its deliveries would start again.
    const mustStay = ({ sourceId, partition }: PartitionId): boolean =>
      pipelines.nodeFor(plane.localState, publicSourceOf(sourceId)) === nodeId &&
      buffer.findPartition(sourceId, partition)?.isEmpty === false;
    await this.#giveUp(getOwnedPartitions(plane.localState, nodeId).filter((id) => !mustStay(id)));
  }

  /** Gives up partitions that may have records here, which then have to be handed over. */
  async #giveUp(owned: readonly PartitionEpoch[]): Promise<void> {
    if (owned.length === 0) return;
    const entries = owned.map(({ sourceId, partition, epoch }) => ({ sourceId, partition, epoch }));
    await this.options.storeRead();
    // Fencing an epoch that has ended meanwhile would also end the next one.
    if (entries.some((id) => getOwnership(this.options.plane.localState, id).epoch !== id.epoch)) {
      return;
    }
    await this.options.roles.whileFenced(entries, () => {
      this.options.abortCalls();
      return this.#proposeRelease(entries, {});
    });
  }

  async #proposeRelease(owned: readonly PartitionEpoch[], options: CallOptions): Promise<void> {
    const { nodeId, plane } = this.options;
    for (const partitions of inPartitionBatches(owned)) {
      await plane.propose({ type: "release_partitions", nodeId, partitions }, options);
    }
    // This node may apply the commands later than the leader.
    await plane.read(() => {}, { consistency: "linearizable" });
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
    for (let ms = 0; ms < COMMIT_WAIT_MS && partitions.some(awaitsCommit); ms += POLL_MS) {
      await sleep(timers, POLL_MS);
    }
  }

  /** The epoch of an own partition without records. */
  #finished({ sourceId, partition: number }: PartitionId): PartitionEpoch {
    const partition = this.options.buffer.source(sourceId).partition(number);
    const name = `partition ${number} of source ${JSON.stringify(publicSourceOf(sourceId))}`;
    if (!this.options.roles.isOwner(partition)) {
      throw new ConveyorError("unavailable", `${name} gets another owner; try again`);
    }
    if (partition.isEmpty) return { sourceId, partition: number, epoch: partition.epoch };
    if (awaitsCommit(partition)) {
      throw new ConveyorError("unavailable", `${name} is committing its offset; try again`);
    }
    const message = `${name} has records that are not finished on node ${this.options.nodeId}; ` +
      "wait for them, or delete the pipelines that they wait for";
    throw new ConveyorError("failed_precondition", message);
  }
}

/** Whether all records of the partition are finished, and stay only until their offset is committed. */
function awaitsCommit(partition: Partition): boolean {
  const { numbered, unnumbered } = partition;
  if (numbered.isEmpty || !unnumbered.isEmpty) return false;
  return partition.finishedOffset() >= numbered.lastNumber;
}
