/** Queries of the owners of source partitions. Results are copies. */
import { HELD_PARTITIONS_PER_SOURCE, type NodeId, type Revision } from "../../../base/mod.ts";
import { selectPartitions } from "../checkpoints/partition_table.ts";
import { rulesOf } from "../version_rules.ts";
import type { ReplicatedState } from "../state.ts";
import { isWorker } from "./workers.ts";
import type { PartitionEpoch, PartitionId } from "./commands.ts";
import { isMarked, isVacant, type Ownership } from "./ownership.ts";
import { isAbsent } from "./presence.ts";
import type { LostRecords } from "./removed_nodes.ts";
import { findPartitions, type SourceOffset, type SourcePartition } from "./source_offset_table.ts";
import { internalSourceOf, isInternalSource, publicSourceOf } from "../checkpoints/unnumbered.ts";

/** Epoch 0 without an owner for a partition that never had one. */
export function getOwnership(
  state: ReplicatedState,
  { sourceId, partition }: PartitionId,
): Ownership {
  return state.offsets.ownership(sourceId, partition);
}

/** Whether every acknowledged record that is not finished is on two disks. */
export function isOnTwoDisks({ removedNodes }: ReplicatedState, ownership: Ownership): boolean {
  return isMarked(ownership, removedNodes.removalCount);
}

/** Whether the node's disk can be one of the two of a record. */
export function countsDiskOf({ removedNodes }: ReplicatedState, id: NodeId): boolean {
  return !isWorker(removedNodes.workers, id);
}

/** Whether the owner has to wait for nodes in `earlier`. */
export function isGapOpen(state: ReplicatedState, ownership: Ownership): boolean {
  return findAwaitedNodes(state, ownership).length > 0;
}

/** The nodes for which the gap waits; empty once it is closed. */
export function findAwaitedNodes(state: ReplicatedState, ownership: Ownership): readonly NodeId[] {
  const { removedNodes, presences, featureVersion } = state;
  if (ownership.earlier.length === 0) return ownership.earlier;
  const { hasPresences, workers } = rulesOf(featureVersion);
  const isAway = (id: NodeId): boolean => !hasPresences || isAbsent(presences, id);
  return workers.findAwaited(removedNodes, ownership, isAway);
}

/** Whether the partition loses no acknowledged record with the disk of the node. */
export function canSpare(state: ReplicatedState, ownership: Ownership, id: NodeId): boolean {
  return rulesOf(state.featureVersion).workers.survivesLoss(state.removedNodes, ownership, id);
}

/** Copies of `epoch` are needed above this offset. Undefined if they are void. */
export function getCopiesOffset(
  state: ReplicatedState,
  { sourceId, partition }: PartitionId,
  epoch: Revision,
): bigint | undefined {
  // After a start the state is behind.
  if (state.revision < epoch) return 0n;
  const { offset, ownership } = state.offsets.get(sourceId)?.get(partition) ?? {};
  const isValid = ownership?.copies !== undefined && !isVacant(ownership) &&
    epoch >= ownership.copies.since;
  return isValid ? offset : undefined;
}

/** As `getSourcePartitions`, with the owners of records without numbers, as clients see them. */
export function getPublicPartitions(
  state: ReplicatedState,
  sourceId: string,
  partition?: number,
): ReadonlyMap<number, SourceOffset> {
  const own = getSourcePartitions(state, sourceId, partition);
  const internal = getSourcePartitions(state, internalSourceOf(sourceId), partition);
  if (internal.size === 0) return own;
  const all = new Map(own);
  const lost = state.removedNodes.lost.get(internalSourceOf(sourceId));
  for (const [number, { ownership }] of internal) {
    const committed = own.get(number) ?? { offset: 0n, timestamp: undefined };
    const hasOwn = committed.offset > 0n && committed.ownership?.owner !== undefined;
    if (ownership && !isVacant(ownership) && !hasOwn) all.set(number, { ...committed, ownership });
    // A loss is accepted by a reset, which needs a partition.
    else if (lost?.has(number)) all.set(number, committed);
  }
  return new Map([...all].sort(([a], [b]) => a - b));
}

/** Internal numbers mean nothing to a client. */
function toPublic<T extends PartitionId & LostRecords>(entry: T): T {
  if (!isInternalSource(entry.sourceId)) return entry;
  return { ...entry, sourceId: publicSourceOf(entry.sourceId), afterOffset: 0n };
}

/** Committed offsets with their owners, by partition, ascending; only `partition` if it is given. */
export function getSourcePartitions(
  state: ReplicatedState,
  sourceId: string,
  partition?: number,
): ReadonlyMap<number, SourceOffset> {
  return selectPartitions(state.offsets.get(sourceId), partition);
}

export type NodePartition = PartitionEpoch & { readonly committedOffset: bigint };

/** The partitions that the node owns. O(all partitions), unless there are none. */
export function getOwnedPartitions(state: ReplicatedState, nodeId: NodeId): NodePartition[] {
  if (state.offsets.ownedCount(nodeId) === 0) return [];
  return findPartitions(state.offsets, ({ owner }) => owner === nodeId).map(toNodePartition);
}

/**
 * The partitions of which the node was an owner and may still hold records. O(all partitions),
 * unless there are none.
 */
export function getUnsettledPartitions(state: ReplicatedState, nodeId: NodeId): NodePartition[] {
  if (state.offsets.unsettledCount(nodeId) === 0) return [];
  return findPartitions(state.offsets, ({ earlier }) => earlier.includes(nodeId))
    .map(toNodePartition);
}

function toNodePartition({ sourceId, partition, offset, ownership }: SourcePartition) {
  return { sourceId, partition, epoch: ownership.epoch, committedOffset: offset };
}

/** What removed nodes may have lost of a source, or of one of its partitions. */
export function getLostRecords(
  state: ReplicatedState,
  sourceId: string,
): readonly (PartitionId & LostRecords)[] {
  return [...state.removedNodes.lost.get(sourceId) ?? []]
    .sort(([a], [b]) => a - b)
    .flatMap(([partition, losses]) => losses.map((loss) => ({ sourceId, partition, ...loss })));
}

/** What removed nodes may have lost of all sources. */
export function findLostRecords(state: ReplicatedState): readonly (PartitionId & LostRecords)[] {
  return Array.from(state.removedNodes.lost.values(), ({ sourceId }) => {
    return getLostRecords(state, sourceId).map(toPublic);
  }).flat();
}

/** As `getLostRecords`, for one partition. Costs nothing while there are none. */
export function getPartitionLosses(
  { removedNodes }: ReplicatedState,
  { sourceId, partition }: PartitionId,
): readonly LostRecords[] {
  return removedNodes.lost.get(sourceId)?.get(partition) ?? [];
}

/** Partitions that wait for nodes which may hold records of them. See `findPartitionsOn`. */
export function findHeldPartitions(
  state: ReplicatedState,
): readonly (PartitionId & LostRecords)[] {
  if (!state.offsets.hasUnsettled) return [];
  return findPartitionsOn(state, (ownership) => findAwaitedNodes(state, ownership));
}

/** One entry per partition and each of `nodesOf` it, up to `HELD_PARTITIONS_PER_SOURCE` for each node. */
export function findPartitionsOn(
  state: ReplicatedState,
  nodesOf: (ownership: Ownership, sourceId: string) => readonly NodeId[],
): (PartitionId & LostRecords)[] {
  return [...state.offsets.values()].flatMap(({ sourceId, partitions }) => {
    const [found, counts]: [(PartitionId & LostRecords)[], Map<NodeId, number>] = [[], new Map()];
    for (const [partition, { offset: afterOffset, ownership }] of partitions) {
      for (const nodeId of ownership === undefined ? [] : nodesOf(ownership, sourceId)) {
        const count = counts.get(nodeId) ?? 0;
        if (count === HELD_PARTITIONS_PER_SOURCE) continue;
        counts.set(nodeId, count + 1);
        found.push(toPublic({ sourceId, partition, nodeId, afterOffset }));
      }
    }
    return found.sort((a, b) => a.partition - b.partition);
  });
}

/** Whether the node has lost the partition since its last commit, and has not settled. */
export function hasEndedEpoch(
  state: ReplicatedState,
  { sourceId, partition }: PartitionId,
  nodeId: NodeId,
): boolean {
  const { epochEnds = [] } = state.offsets.get(sourceId)?.get(partition) ?? {};
  return epochEnds.some((end) => end.nodeId === nodeId);
}

/** The committed offset, and up to where the ledger of the node counts the records that it stores. */
export function committedOffsetsOf(
  state: ReplicatedState,
  { sourceId, partition }: PartitionId,
  nodeId: NodeId,
): { readonly offset: bigint; readonly countedUpTo: bigint } {
  const { offset = 0n, epochEnds } = state.offsets.get(sourceId)?.get(partition) ?? {};
  const end = epochEnds?.find((end) => end.nodeId === nodeId);
  return { offset, countedUpTo: end?.offset ?? offset };
}
