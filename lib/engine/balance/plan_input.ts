/** Derives the input of the plan from the replicated state and the reports of the nodes. */
import type { NodeId } from "../../base/mod.ts";
import type { PartitionId, ReplicatedState } from "../../cluster/state/mod.ts";
import { partitionKey } from "../copies/ownership/partition_queue.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";
import type { PlannedPartition } from "./core/mod.ts";
import type { Workload } from "./messages.ts";
import { findMobility, findUsedPartitions } from "./mobility.ts";

export type ClusterFacts = {
  readonly state: ReplicatedState;
  readonly pipelines: PipelineView;
  /** The partitions of the built-in sources whose owners the plan chooses. */
  readonly listed: ReadonlyMap<string, readonly number[]>;
  readonly workloads: ReadonlyMap<NodeId, Workload>;
  /** Nodes that have been silent for the owner's timeout. */
  readonly gone: ReadonlySet<NodeId>;
};

export type PlanInput = {
  readonly active: readonly PlannedPartition[];
  /** Partitions that had ended on a node that is gone. They need an owner, but are no load. */
  readonly endedOrphans: readonly PlannedPartition[];
};

type WorkloadIndex = {
  readonly hasEnded: (id: PartitionId) => boolean;
  /** The target of a partition that is moving, and the owner of one that has to stay. */
  readonly fixedNodeOf: (id: PartitionId) => NodeId | undefined;
};

/** O(partitions). */
export function findPlanInput(facts: ClusterFacts): PlanInput {
  const { state, pipelines, listed, workloads, gone } = facts;
  const indexes = new Map(Array.from(workloads, ([id, it]) => [id, indexWorkload(id, it)]));
  const active: PlannedPartition[] = [];
  const endedOrphans: PlannedPartition[] = [];
  const stored = Array.from(state.offsets.values(), ({ sourceId }) => sourceId);
  for (const sourceId of new Set([...stored, ...listed.keys()])) {
    const mobility = findMobility(state, pipelines, sourceId);
    if (mobility === "disabled") continue;
    // A pushed partition gets its owner with its next record, and a pinned one from its node.
    const needsOwners = listed.has(sourceId);
    const unowned = new Set(needsOwners ? listed.get(sourceId) : []);
    for (const [partition, { ownership }] of findUsedPartitions(state, sourceId)) {
      const owner = ownership?.owner;
      if (owner === undefined) continue;
      unowned.delete(partition);
      const index = indexes.get(owner);
      const id = { sourceId, partition };
      if (gone.has(owner)) {
        if (needsOwners) (index?.hasEnded(id) ? endedOrphans : active).push(toOrphan(id));
      } else if (!index?.hasEnded(id)) {
        const fixed = index?.fixedNodeOf(id);
        const isMovable = mobility === "movable" && fixed === undefined;
        active.push({ sourceId, partition, owner: fixed ?? owner, isMovable });
      }
    }
    for (const partition of unowned) active.push(toOrphan({ sourceId, partition }));
  }
  return { active, endedOrphans };
}

function toOrphan(id: PartitionId): PlannedPartition {
  return { ...id, owner: undefined, isMovable: false };
}

function indexWorkload(nodeId: NodeId, { ended, moving, staying }: Workload): WorkloadIndex {
  const endedBySource = new Map(ended.map(([sourceId, numbers]) => [sourceId, new Set(numbers)]));
  const fixed = new Map(staying.map((id) => [partitionKey(id), nodeId]));
  for (const move of moving) fixed.set(partitionKey(move), move.target);
  return {
    hasEnded: ({ sourceId, partition }) => endedBySource.get(sourceId)?.has(partition) === true,
    fixedNodeOf: (id) => fixed.size === 0 ? undefined : fixed.get(partitionKey(id)),
  };
}
