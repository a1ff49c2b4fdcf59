/** Derives the input of the plan from the replicated state and the reports of the nodes. */
import { appendTo, type Millis, type NodeId } from "../../base/mod.ts";
import { type PartitionId, publicSourceOf, type ReplicatedState } from "../../cluster/state/mod.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";
import type { LoadMemory, PlannedPartition } from "./core/mod.ts";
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
  readonly loads: LoadMemory;
  readonly now: Millis;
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
  readonly returnOf: (id: PartitionId) => NodeId | undefined;
};

/** O(partitions). */
export function findPlanInput(facts: ClusterFacts): PlanInput {
  const { state, pipelines, listed, workloads, gone, loads, now } = facts;
  const indexes = new Map(Array.from(workloads, ([id, it]) => [id, indexWorkload(id, it)]));
  const unfitNodesOf = indexUnfit(facts);
  const active: PlannedPartition[] = [];
  const endedOrphans: PlannedPartition[] = [];
  const stored = Array.from(state.offsets.values(), ({ sourceId }) => sourceId);
  for (const sourceId of new Set([...stored, ...listed.keys()])) {
    const mobility = findMobility(state, pipelines, sourceId);
    if (mobility === "disabled") continue;
    const unfit = unfitNodesOf(sourceId);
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
        const orphans = index?.hasEnded(id) ? endedOrphans : active;
        if (needsOwners) orphans.push(toOrphan(facts, id, unfit));
      } else if (!index?.hasEnded(id)) {
        const fixed = index?.fixedNodeOf(id);
        const key = partitionKey(id);
        const reported = workloads.get(owner)?.load?.partitions[key] ?? 0;
        active.push({
          sourceId,
          partition,
          owner: fixed ?? owner,
          isMovable: mobility === "movable" && fixed === undefined,
          load: loads.observe(now, key, owner, reported),
          unfit,
          returnsTo: index?.returnOf(id),
          left: loads.findLeft(now, key),
        });
      }
    }
    for (const partition of unowned) active.push(toOrphan(facts, { sourceId, partition }, unfit));
  }
  return { active, endedOrphans };
}

function toOrphan(
  { loads, now }: ClusterFacts,
  id: PartitionId,
  unfit: readonly NodeId[],
): PlannedPartition {
  const load = loads.observe(now, partitionKey(id), undefined, 0);
  return { ...id, owner: undefined, isMovable: false, load, unfit };
}

/** Returns a function that finds the nodes which cannot run a source. */
function indexUnfit({ state, pipelines, workloads }: ClusterFacts): (sourceId: string) => NodeId[] {
  const byPipeline = new Map<string, NodeId[]>();
  for (const [nodeId, { unfit = [] }] of workloads) {
    for (const id of unfit) appendTo(byPipeline, id, nodeId);
  }
  return (sourceId) =>
    pipelines.pipelinesOf(state, publicSourceOf(sourceId)).flatMap((id) =>
      byPipeline.get(id) ?? []
    );
}

/** The loads that need a node. What cannot leave a node is one load, and none on a node in `reserves`. */
export function findDemands(
  { state, pipelines }: Pick<ClusterFacts, "state" | "pipelines">,
  active: readonly PlannedPartition[],
  reserves: readonly NodeId[],
): number[] {
  const demands: number[] = [];
  const bound = new Map<NodeId, number>();
  for (const [sourceId, partitions] of Map.groupBy(active, ({ sourceId }) => sourceId)) {
    const isMovable = findMobility(state, pipelines, sourceId) === "movable";
    for (const { owner, load } of partitions) {
      if (isMovable || owner === undefined) demands.push(load);
      else if (!reserves.includes(owner)) bound.set(owner, (bound.get(owner) ?? 0) + load);
    }
  }
  return [...demands, ...bound.values()];
}

function indexWorkload(nodeId: NodeId, workload: Workload): WorkloadIndex {
  const { ended, moving, staying, returning = [] } = workload;
  const returns = new Map(returning.map((it) => [partitionKey(it), it.target]));
  const endedBySource = new Map(ended.map(([sourceId, numbers]) => [sourceId, new Set(numbers)]));
  const fixed = new Map(staying.map((id) => [partitionKey(id), nodeId]));
  for (const move of moving) fixed.set(partitionKey(move), move.target);
  return {
    hasEnded: ({ sourceId, partition }) => endedBySource.get(sourceId)?.has(partition) === true,
    fixedNodeOf: (id) => fixed.size === 0 ? undefined : fixed.get(partitionKey(id)),
    returnOf: ({ sourceId, partition }) =>
      returns.size === 0
        ? undefined
        : returns.get(partitionKey({ sourceId: publicSourceOf(sourceId), partition })),
  };
}
