import type { NodeId } from "../../../base/mod.ts";
import {
  type FrozenSource,
  PartitionTable,
  type ReadonlyPartitionTable,
} from "../checkpoints/partition_table.ts";
import { isRemovedWorker, isWorker, NO_WORKERS, type Workers } from "./workers.ts";

/** Records that only a removed node had, if any. */
export type LostRecords = {
  readonly nodeId: NodeId;
  /** The committed offset when the node was removed: every lost record is above it. */
  readonly afterOffset: bigint;
};

export interface ReadonlyRemovedNodes {
  /** Without workers. */
  readonly ids: ReadonlySet<NodeId>;
  readonly workers: Workers;
  /** Removals that may have taken a voter's disk away. What is known about copies holds until it rises. */
  readonly removalCount: number;
  has(nodeId: NodeId): boolean;
  /** The losses of each partition, in the order of removal. */
  readonly lost: ReadonlyPartitionTable<readonly LostRecords[]>;
}

export type FrozenRemovedNodes = {
  readonly nodeIds: readonly NodeId[];
  /** The subset of `nodeIds` that never started. */
  readonly unstartedIds: readonly NodeId[];
  readonly workers: Workers;
  readonly lost: readonly FrozenSource<readonly LostRecords[]>[];
};

/** Nodes that were removed from the cluster, and the partitions of which they may have had records. */
export class RemovedNodes implements ReadonlyRemovedNodes {
  readonly #nodeIds = new Set<NodeId>();
  readonly #unstartedIds = new Set<NodeId>();
  readonly lost = new PartitionTable<readonly LostRecords[]>();
  workers: Workers = NO_WORKERS;

  get ids(): ReadonlySet<NodeId> {
    return this.#nodeIds;
  }

  get removalCount(): number {
    return this.#nodeIds.size - this.#unstartedIds.size;
  }

  has(nodeId: NodeId): boolean {
    return this.#nodeIds.has(nodeId) || isRemovedWorker(this.workers, nodeId);
  }

  add(nodeId: NodeId, isUnstarted = false): void {
    // A repeated removal must not lower the count.
    if (this.has(nodeId)) return;
    if (isWorker(this.workers, nodeId)) {
      const current = this.workers.current.filter((it) => it.nodeId !== nodeId);
      this.workers = { ...this.workers, current };
      return;
    }
    if (isUnstarted) this.#unstartedIds.add(nodeId);
    this.#nodeIds.add(nodeId);
  }

  #lossesOf(sourceId: string, partition: number): readonly LostRecords[] {
    return this.lost.get(sourceId)?.get(partition) ?? [];
  }

  addLoss(sourceId: string, partition: number, loss: LostRecords): void {
    this.lost.put(sourceId, partition, [...this.#lossesOf(sourceId, partition), loss]);
  }

  /** Returns false if there is no such loss. */
  removeLoss(sourceId: string, partition: number, nodeId: NodeId): boolean {
    const losses = this.#lossesOf(sourceId, partition);
    const rest = losses.filter((loss) => loss.nodeId !== nodeId);
    if (rest.length === 0) this.lost.remove(sourceId, partition);
    else this.lost.put(sourceId, partition, rest);
    return rest.length < losses.length;
  }

  freeze(): FrozenRemovedNodes {
    const nodeIds = [...this.#nodeIds].sort((a, b) => a - b);
    const unstartedIds = nodeIds.filter((id) => this.#unstartedIds.has(id));
    return { nodeIds, unstartedIds, workers: this.workers, lost: this.lost.freeze() };
  }
}
