import { type NodeId, nodeId, type Revision } from "../../../base/mod.ts";
import { isInternalSource } from "../checkpoints/unnumbered.ts";
import type { FrozenSource } from "../checkpoints/partition_table.ts";
import { limitJobRevisions } from "../jobs/restored_job.ts";
import type { Pipeline } from "../pipelines/pipeline.ts";
import type { Service } from "../services/service.ts";
import { createServiceRecord, NO_OWNED_PARTITIONS } from "../services/service_record.ts";
import type { FrozenSidecar } from "../sidecars/sidecar_table.ts";
import { FinishedCountTable, type PipelineCounts } from "../sources/finished_counts.ts";
import { isVacant, type Ownership } from "../sources/ownership.ts";
import { findPresence } from "../sources/presence.ts";
import type { FrozenRemovedNodes, LostRecords } from "../sources/removed_nodes.ts";
import { rulesOf } from "../version_rules.ts";
import { isWorker } from "../sources/workers.ts";
import type { FrozenState } from "../state.ts";

/**
 * The first state of a cluster that is restored from a backup. `revision` is above every revision of
 * the old cluster, whose clients are fenced: services stay listed, but have to register again and then
 * join their groups again. Source partitions have no owner.
 *
 * Records that the old nodes may have held are listed as lost, except for those of `recordsOf`, whose
 * records and copies are restored too, on the node `restoredTo`. The only voter has the copies of all workers.
 */
export function restoredState(
  state: FrozenState,
  revision: Revision,
  recordsOf?: NodeId,
  restoredTo?: NodeId,
): FrozenState {
  const registrationId = `reg-${revision}`;
  const ownership: Ownership = { owner: undefined, epoch: revision, earlier: [] };
  const restore = (old: Ownership | undefined): Ownership => {
    if (recordsOf === undefined || restoredTo === undefined) return ownership;
    if (old?.copies === undefined || isVacant(old)) return ownership;
    // The node hands its copies over, as after the loss of their owner.
    return { ...old, ...ownership, earlier: [restoredTo], copies: { since: old.copies.since } };
  };
  // Numbers that an internal source has given since the backup are given to other records.
  const resetOf = (sourceId: string) =>
    isInternalSource(sourceId) && rulesOf(state.featureVersion).keepsResets &&
    { resetRevision: revision };
  return {
    ...state,
    revision,
    services: state.services.map((service) => fenceService(service, registrationId, revision)),
    pipelines: state.pipelines.map((pipeline) => limitCreation(pipeline, revision)),
    jobs: state.jobs.map((job) => limitJobRevisions(job, revision)),
    groups: [],
    checkpoints: { ...state.checkpoints, uploads: [] },
    sidecars: state.sidecars.map((sidecar) => fenceSidecar(sidecar, registrationId, revision)),
    offsets: state.offsets.map(({ sourceId, partitions }) => ({
      sourceId,
      partitions: partitions.map(([partition, { epochEnds: _, ...committed }]) => {
        return [partition, {
          ...committed,
          ...resetOf(sourceId),
          ownership: restore(committed.ownership),
        }];
      }),
    })),
    removedNodes: withLosses(state, recordsOf),
    // The ids of the old voters can be used again.
    finishedCounts: recordsOf === undefined ? [] : sumLedgersOfWorkers(state),
    tombstones: { offsets: [], replays: [] },
    presences: [],
    diskStamps: [],
    alerts: [],
  };
}

/** A later pipeline with the same id must have a higher revision, also after the backup of another cluster. */
function limitCreation(pipeline: Pipeline, revision: Revision): Pipeline {
  const { createdRevision = 0 } = pipeline;
  return createdRevision > revision ? { ...pipeline, createdRevision: revision } : pipeline;
}

function fenceService(service: Service, registrationId: string, revision: Revision): Service {
  const { registeredAt, health, leaseExpired, drain, resumed } = service;
  // The backup of another cluster can have higher revisions than the running one that restores it.
  const modifiedRevision = Math.min(service.modifiedRevision, revision - 1);
  const status = { registeredAt, health, leaseExpired, drain, resumed, modifiedRevision };
  const ownedPartitions = NO_OWNED_PARTITIONS;
  return createServiceRecord(service, { ...status, registrationId, ownedPartitions });
}

/** The sidecar may run a newer assignment than that of the backup, so it gets all of them again. */
function fenceSidecar(
  { sidecar, assignments }: FrozenSidecar,
  registrationId: string,
  version: Revision,
): FrozenSidecar {
  return {
    sidecar: { ...sidecar, registrationId, appliedVersions: new Map(), rejections: new Map() },
    assignments: assignments.map((assignment) => ({ ...assignment, version })),
  };
}

/** The sum is stored under the id that precedes the workers of the new cluster. */
function sumLedgersOfWorkers(
  { finishedCounts, presences, removedNodes: { workers } }: FrozenState,
): readonly PipelineCounts[] {
  const isSum = (id: NodeId): boolean =>
    id === workers.baseId && findPresence(presences, id) === undefined;
  const table = new FinishedCountTable();
  for (const [id, counts] of finishedCounts.flatMap(({ byNode }) => [...byNode])) {
    if (isSum(id) || isWorker(workers, id)) table.put(id, counts);
  }
  table.merge(() => true, nodeId(workers.lastId));
  return table.toArray();
}

/** The new cluster has never removed a node. */
function withLosses(state: FrozenState, recordsOf: NodeId | undefined): FrozenRemovedNodes {
  const { workers, nodeIds, unstartedIds } = state.removedNodes;
  const removalCount = nodeIds.length - unstartedIds.length;
  // Every node that has started has a presence.
  const isOnlyVoter = recordsOf !== undefined &&
    state.presences.every(({ nodeId }) => nodeId === recordsOf || isWorker(workers, nodeId));
  const losses = new Map(
    state.removedNodes.lost.map(({ sourceId, partitions }) => [sourceId, new Map(partitions)]),
  );
  for (const { sourceId, partitions } of state.offsets) {
    for (const [partition, { offset: afterOffset, ownership }] of partitions) {
      if (ownership === undefined) continue;
      const { owner, earlier } = ownership;
      const hasCopies = (id: NodeId): boolean =>
        isOnlyVoter && isWorker(workers, id) &&
        rulesOf(state.featureVersion).workers.survivesLoss(
          { workers, removalCount },
          ownership,
          id,
        );
      const lost: LostRecords[] = [...earlier, ...(owner === undefined ? [] : [owner])]
        .filter((nodeId) => nodeId !== recordsOf && !hasCopies(nodeId))
        .map((nodeId) => ({ nodeId, afterOffset }));
      if (lost.length === 0) continue;
      const ofSource = losses.getOrInsertComputed(sourceId, () => new Map());
      ofSource.set(partition, [...ofSource.get(partition) ?? [], ...lost]);
    }
  }
  const lost: FrozenSource<readonly LostRecords[]>[] = [...losses]
    .map(([sourceId, partitions]) => ({ sourceId, partitions: [...partitions] }))
    .sort((a, b) => a.sourceId < b.sourceId ? -1 : 1);
  // Restored copies of dead letters name the old workers, so new ones get other ids.
  const { lastId } = workers;
  return { nodeIds: [], unstartedIds: [], lost, workers: { baseId: lastId, lastId, current: [] } };
}
