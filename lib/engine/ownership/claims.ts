import { appendTo, type Millis, type NodeId } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import {
  getOwnership,
  inPartitionBatches,
  type Ownership,
  type PartitionEpoch,
  type PartitionId,
  publicSourceOf,
} from "../../cluster/state/mod.ts";
import { partitionKey, PartitionQueue } from "./partition_queue.ts";
import type { StoreParts } from "../store_parts.ts";

/** What this node does with each partition. */
export interface Roles {
  /** Whether it may accept and deliver records of the partition now. */
  isOwner(partition: Partition): boolean;
  /** Resolves when their roles follow the replicated state. */
  sync(partitions: Iterable<PartitionId>): Promise<void>;
  /** It accepts and delivers none of their records while it proposes to end these epochs. */
  whileFenced(partitions: readonly PartitionEpoch[], propose: () => Promise<void>): Promise<void>;
}

export type ClaimsOptions = StoreParts & {
  /** Until it runs, the node claims no partition. */
  readonly start: { readonly isRunning: boolean };
  /** Whether the records of a source are to be copied. */
  readonly placement: {
    wantsCopies(sourceId: string): boolean;
    voterFor(sourceId: string): NodeId | undefined;
  };
  readonly roles: Pick<Roles, "sync">;
  /** The node that takes over from an owner, if this one has no room for what the others hand over. */
  readonly comparisons: {
    findRoom(partitions: readonly PartitionId[]): Promise<NodeId | undefined>;
  };
};

/** A node that was not removed in this time is a normal one again. */
const RETIREMENT_MS: Millis = 30_000;

/** Finds the owners of partitions, and claims those that have none. */
export class Claims {
  /** Returns other owners for the sources that a node cannot run. Set by the balancer. */
  findStandIns:
    | ((intended: NodeId, sourceIds: readonly string[]) => Promise<ReadonlyMap<string, NodeId>>)
    | undefined;
  readonly #unclaimed = new PartitionQueue(() => this.#claim());
  /** Nodes that own what this node would claim; empty unless it retires. */
  #successors: readonly NodeId[] = [];
  #cancelRetirement = () => {};
  #isStopped = false;

  constructor(private readonly options: ClaimsOptions) {}

  /**
   * Returns who owns each partition. Those without owner, or whose owner is gone, are claimed first.
   * `isAbsent` says whether an owner could not be reached.
   */
  async findOwners(
    partitions: readonly PartitionId[],
    isAbsent: (owner: NodeId) => boolean,
  ): Promise<readonly Ownership[]> {
    const { buffer, nodeId } = this.options;
    const owners = await this.claim(partitions, isAbsent);
    // After a restart, the node doesn't know partitions of which it has no records.
    const unknown = partitions.filter(({ sourceId, partition }, i) =>
      owners[i]?.owner === nodeId &&
      buffer.findPartition(sourceId, partition)?.epoch !== owners[i].epoch
    );
    if (unknown.length > 0) await this.options.roles.sync(unknown);
    return owners;
  }

  /** As `findOwners`, but this node may not have its new roles yet. */
  async claim(
    partitions: readonly PartitionId[],
    isAbsent: (owner: NodeId) => boolean,
  ): Promise<readonly Ownership[]> {
    const owners = this.#read(partitions);
    const unowned = partitions.filter((_, i) => {
      const owner = owners[i]?.owner;
      return owner === undefined || isAbsent(owner);
    });
    if (unowned.length === 0) return owners;
    await this.#unclaimed.add(unowned);
    return this.#read(partitions);
  }

  get isRetiring(): boolean {
    return this.#successors.length > 0;
  }

  /** For a while, its successors get what this node would claim. */
  retire(successors: readonly NodeId[]): void {
    this.#successors = successors;
    this.#cancelRetirement();
    this.#cancelRetirement = this.options.timers.after(RETIREMENT_MS, () => this.#successors = []);
  }

  /** From now on, this node claims nothing. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelRetirement();
  }

  #read(partitions: readonly PartitionId[]): readonly Ownership[] {
    return partitions.map((partition) => getOwnership(this.options.plane.localState, partition));
  }

  async #claim(): Promise<void> {
    const { plane, nodeId, timers, pipelines, placement } = this.options;
    // Claims of one event-loop turn go into one command.
    await new Promise<void>((resolve) => void timers.after(0, resolve));
    const claims = this.#unclaimed.take();
    if (!this.options.start.isRunning || this.#isStopped) return;
    const owners = this.#read(claims);
    const copied = claims.filter((_, i) => owners[i]?.copies && owners[i].owner !== nodeId);
    const roomy = copied.length === 0 ? undefined : await this.options.comparisons.findRoom(copied);
    const passedOn = new Set(roomy === undefined ? [] : copied.map(partitionKey));
    const sources = new Map([...new Set(claims.map(({ sourceId }) => sourceId))].map((id) => {
      const fixed = pipelines.nodeFor(plane.localState, publicSourceOf(id)) ??
        placement.voterFor(id);
      return [id, { fixed, isWanted: placement.wantsCopies(id) }];
    }));
    const ownerOf = (id: PartitionId) =>
      sources.get(id.sourceId)?.fixed ?? this.#successorFor(id) ??
        this.#renumberingOwner(id) ?? (roomy && passedOn.has(partitionKey(id)) ? roomy : nodeId);
    const entries = claims.flatMap((id, i) => {
      const { owner, epoch = 0 } = owners[i] ?? {};
      // The only node that may own it is away.
      const isAwaited = owner !== undefined && owner !== nodeId && owner === ownerOf(id);
      // The state was behind at the request. A new epoch would deliver the records again.
      return isAwaited || owner === nodeId ? [] : [{ ...id, epoch }];
    });
    for (const [nodeId, claims] of await this.#groupByOwner(entries, ownerOf)) {
      const byCopies = Map.groupBy(claims, (it) => sources.get(it.sourceId)?.isWanted === true);
      for (const [isWanted, some] of byCopies) {
        const copies = { isWanted, members: [] };
        for (const partitions of inPartitionBatches(some)) {
          await plane.propose({ type: "claim_partitions", nodeId, partitions, copies });
        }
      }
    }
  }

  async #groupByOwner(
    entries: readonly PartitionEpoch[],
    intendedOf: (id: PartitionId) => NodeId,
  ): Promise<Map<NodeId, PartitionEpoch[]>> {
    const groups = new Map<NodeId, PartitionEpoch[]>();
    for (const [intended, some] of Map.groupBy(entries, intendedOf)) {
      const free = some.filter((id) => this.#renumberingOwner(id) === undefined);
      const sourceIds = [...new Set(free.map(({ sourceId }) => sourceId))];
      const standIns = await this.findStandIns?.(intended, sourceIds);
      for (const id of some) appendTo(groups, standIns?.get(id.sourceId) ?? intended, id);
    }
    return groups;
  }

  /** A partition is claimed because its owner does not respond, so that node is no successor. */
  #successorFor(id: PartitionId): NodeId | undefined {
    const { localState: state } = this.options.plane;
    const { owner } = getOwnership(state, id);
    const successors = this.#successors.filter((it) => it !== owner && !state.removedNodes.has(it));
    return successors[id.partition % successors.length];
  }

  /** The first owner of an internal partition is the node that may have records for it. */
  #renumberingOwner({ sourceId, partition }: PartitionId): NodeId | undefined {
    const { localState: state } = this.options.plane;
    if (getOwnership(state, { sourceId, partition }).epoch > 0) return undefined;
    return getOwnership(state, { sourceId: publicSourceOf(sourceId), partition }).owner;
  }
}
