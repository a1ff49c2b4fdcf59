/** How commands change the owners and offsets of source partitions. */
import { type Millis, type NodeId, WORKER_LIMITS } from "../../../base/mod.ts";
import type { CommitOffset } from "../checkpoints/commands.ts";
import { newCommittedOffset } from "../checkpoints/offset_table.ts";
import * as checkpoints from "../checkpoints/rules.ts";
import type { WatermarkTable } from "../checkpoints/watermark_table.ts";
import {
  type ApplyContext,
  type Command,
  type CommandRefusal,
  type Outcome,
  refuse,
} from "../command.ts";
import type { ReadonlyPipelineTable } from "../pipelines/pipeline_table.ts";
import { rulesOf } from "../version_rules.ts";
import { possibleHolders, type WorkerRules } from "./worker_ownership.ts";
import { compactRemovedWorkers } from "./worker_rules.ts";
import { findWorker, isRemovedWorker, isWorker } from "./workers.ts";
import type {
  ClaimPartitions,
  ClearLost,
  CommitPartitionOffsets,
  DeleteOffsets,
  ForgetNode,
  PartitionEpoch,
  PartitionId,
  PartitionResults,
  ReleasePartitions,
  ResetPartitionOffset,
  SetCopies,
  SettlePartitions,
} from "./commands.ts";
import { type FinishedCountTable, totalOf } from "./finished_counts.ts";
import {
  changeCopies,
  forgetOwner,
  NEVER_OWNED,
  type Ownership,
  releaseOwnership,
  settleOwnership,
  share,
} from "./ownership.ts";
import type { Presences } from "./presence.ts";
import type { Tombstones } from "./tombstones.ts";
import type { ReadonlyRemovedNodes, RemovedNodes } from "./removed_nodes.ts";
import {
  type EpochEnd,
  findPartitions,
  type ReadonlySourceOffsetTable,
  type SourceOffset,
  type SourceOffsetTable,
} from "./source_offset_table.ts";
import {
  GENERATION_SHIFT,
  internalSourceOf,
  isInternalSource,
  publicSourceOf,
} from "../checkpoints/unnumbered.ts";

export type SourceTables = {
  readonly offsets: SourceOffsetTable;
  readonly watermarks: WatermarkTable;
  readonly removedNodes: RemovedNodes;
  readonly finishedCounts: FinishedCountTable;
  /** Undefined before feature version 8. */
  readonly lastRecordTimes: Map<string, Millis> | undefined;
  readonly tombstones: Tombstones;
  readonly presences: Presences;
  readonly pipelines: ReadonlyPipelineTable;
  /** Whether `resetRevision` is kept: it says since when the numbers of a partition mean the same records. */
  readonly keepsResets: boolean;
  /** Whether a start makes all members hand over their copies of what the node has released. */
  readonly reopensReleased: boolean;
  readonly workerRules: WorkerRules;
};

/** The outcome of a command, and the partitions of which it changed owner, epoch or earlier owners. */
export type SourceEffect<C extends Command> = {
  readonly outcome: Outcome<C>;
  readonly ownershipChanges: readonly PartitionId[];
};

export function claimPartitions(
  tables: SourceTables,
  { nodeId, partitions, copies }: ClaimPartitions,
  { revision: epoch }: ApplyContext,
): SourceEffect<ClaimPartitions> {
  const { offsets, removedNodes } = tables;
  const context = {
    epoch,
    members: possibleHolders(removedNodes, copies?.members ?? []),
    wantsCopies: copies?.isWanted ?? false,
    removalCount: removedNodes.removalCount,
  };
  const effect = changeOwnerships(tables, partitions, (current) => {
    const cannotAskAll = current.copies !== undefined && context.members.length === 0;
    if (removedNodes.has(nodeId) || cannotAskAll) return undefined;
    return tables.workerRules.claim(removedNodes, current, nodeId, context);
  });
  for (const { sourceId, partition, epoch: replaced } of tables.keepsResets ? partitions : []) {
    const entry = offsets.get(sourceId)?.get(partition);
    if (replaced > 0 || entry?.ownership?.epoch !== epoch) continue;
    offsets.put(sourceId, partition, { resetRevision: epoch, ...entry });
  }
  for (const { sourceId, partition } of effect.ownershipChanges) {
    const entry = isInternalSource(sourceId) ? offsets.get(sourceId)?.get(partition) : undefined;
    if (entry?.ownership === undefined) continue;
    // A restored state has the offset only.
    const last = Math.max(
      entry.ownership.generation ?? 0,
      Number(entry.offset >> GENERATION_SHIFT),
    );
    // A voter has idempotency keys also from the time when it made no copies.
    const asksVoters = isWorker(removedNodes.workers, nodeId) &&
      entry.ownership.earlier.length === 0;
    const earlier = asksVoters
      ? context.members.toSorted((a, b) => a - b)
      : entry.ownership.earlier;
    const ownership = { ...entry.ownership, earlier, generation: last + 1 };
    offsets.put(sourceId, partition, { ...entry, ownership });
  }
  return effect;
}

export function setCopies(
  tables: SourceTables,
  { nodeId, change, removalCount, partitions, knownRevision = Infinity }: SetCopies,
): SourceEffect<SetCopies> {
  const { offsets, removedNodes, presences } = tables;
  const knowsNodes = removalCount === removedNodes.removalCount &&
    presences.every(({ since }) => since <= knownRevision);
  const away = presences.filter(({ isAway }) => isAway).map(({ nodeId }) => nodeId);
  const effect = changeOwnerships(tables, partitions, (current) => {
    const excused = away.filter((id) => tables.workerRules.mayExcuse(removedNodes, current, id));
    return (current.owner === nodeId && knowsNodes) || change === "unmark"
      ? changeCopies(current, change, removalCount, excused)
      : undefined;
  });
  for (const { sourceId, partition } of change === "unmark" ? effect.ownershipChanges : []) {
    const { offset: afterOffset = 0n, ownership } = offsets.get(sourceId)?.get(partition) ?? {};
    if (ownership?.earlier.some((id) => id !== nodeId)) continue;
    removedNodes.removeLoss(sourceId, partition, nodeId);
    removedNodes.addLoss(sourceId, partition, { nodeId, afterOffset });
  }
  return effect;
}

export function releasePartitions(
  tables: SourceTables,
  { nodeId, partitions }: ReleasePartitions,
  { revision }: ApplyContext,
): SourceEffect<ReleasePartitions> {
  return changeOwnerships(tables, partitions, (current) => {
    return current.owner === nodeId ? releaseOwnership(current, revision) : undefined;
  });
}

export function settlePartitions(
  tables: SourceTables,
  { nodeId, partitions }: SettlePartitions,
): SourceEffect<SettlePartitions> {
  return changeOwnerships(tables, partitions, (current) => settleOwnership(current, nodeId));
}

export function commitPartitionOffsets(
  tables: SourceTables,
  { nodeId, offsets, counts = [], replays = [], knownRevision = Infinity }: CommitPartitionOffsets,
  { time }: ApplyContext,
): Outcome<CommitPartitionOffsets> {
  const { offsets: table, finishedCounts, tombstones, pipelines, keepsResets, removedNodes } =
    tables;
  const applied = offsets.map(({ sourceId, partition, epoch, offset, position }) => {
    const current = table.get(sourceId)?.get(partition);
    if (current?.ownership?.owner !== nodeId || current.ownership.epoch !== epoch) return false;
    if (offset > current.offset || position !== undefined) {
      const committed = offset > current.offset
        ? {
          ...newCommittedOffset(offset, undefined, keepsResets ? current.resetRevision : undefined),
          ownership: current.ownership,
          ...withEpochEnds(current.epochEnds?.filter((end) => end.nodeId !== nodeId)),
        }
        : current;
      const next = position ?? current.position;
      table.put(sourceId, partition, { ...committed, ...(next && { position: next }) });
    }
    return true;
  });
  // The ledger of a removed worker may be part of a sum already.
  if (!applied.includes(false) && !isRemovedWorker(removedNodes.workers, nodeId)) {
    for (const one of counts) {
      const pipeline = pipelines.get(one.pipelineId);
      const isKnown = pipeline !== undefined && (pipeline.createdRevision ?? 0) <= knownRevision;
      if (!isKnown) continue;
      const before = finishedCounts.get(one.pipelineId)?.get(nodeId);
      if (totalOf(one) > totalOf(before)) tables.lastRecordTimes?.set(one.pipelineId, time);
      finishedCounts.put(nodeId, one);
    }
    tombstones.addReplays(nodeId, replays);
  }
  return { ok: true, result: { applied } };
}

export function resetPartitionOffset(
  { offsets, keepsResets, presences }: SourceTables,
  command: ResetPartitionOffset,
  { revision }: ApplyContext,
): SourceEffect<ResetPartitionOffset> {
  const { nodeId, sourceId, partition, offset, position } = command;
  const current = offsets.ownership(sourceId, partition);
  if (current.owner !== nodeId || current.epoch !== command.epoch) {
    const name = describePartition(command);
    return refused(refuse("aborted", `${name} has a new owner; nothing was changed, try again`));
  }
  const refusal = checkSettled(offsets, command);
  if (refusal !== undefined) return refused(refusal);
  const copies = current.copies && { ...current.copies, since: revision };
  const reset = presences.length > 0 && { resetAt: revision };
  const ownership = { ...current, epoch: revision, ...reset, ...(copies && { copies }) };
  const since = position ? offsets.get(sourceId)?.get(partition)?.resetRevision : revision;
  const committed = newCommittedOffset(offset, undefined, keepsResets ? since : undefined);
  offsets.put(sourceId, partition, { ...committed, ownership, ...(position && { position }) });
  return {
    outcome: { ok: true, result: { changed: true } },
    ownershipChanges: [{ sourceId, partition }],
  };
}

/**
 * A client's commit. Refused while a node owns the partition or may hold records of it: the offset
 * could pass records that are not finished.
 */
export function commitSourceOffset(
  { offsets }: SourceTables,
  command: CommitOffset,
  context: ApplyContext,
): Outcome<CommitOffset> {
  return checkUnowned(offsets, command) ?? checkpoints.commitOffset(offsets, command, context);
}

/** Whether the node may have the only copy of a record. Each claim and each start can make it so. */
export function wouldLoseRecords(
  { offsets, removedNodes, featureVersion }: {
    readonly featureVersion: number;
    readonly offsets: ReadonlySourceOffsetTable;
    readonly removedNodes: ReadonlyRemovedNodes;
  },
  nodeId: NodeId,
): boolean {
  if (findWorker(removedNodes.workers, nodeId)?.uncopiedSince) return true;
  return findPartitions(offsets, (ownership) => {
    const { owner, earlier, copies } = ownership;
    return copies !== undefined && (owner === nodeId || earlier.includes(nodeId)) &&
      !rulesOf(featureVersion).workers.survivesLoss(removedNodes, ownership, nodeId);
  }).length > 0;
}

/** O(partitions). */
export function forgetNode(
  tables: SourceTables,
  { nodeId, members = [], isUnstarted, keepsRecords }: ForgetNode,
  { revision }: ApplyContext,
): SourceEffect<ForgetNode> {
  const { offsets, removedNodes, workerRules } = tables;
  const isNew = !removedNodes.has(nodeId);
  const before = { removalCount: removedNodes.removalCount, workers: removedNodes.workers };
  const wasWorker = isWorker(before.workers, nodeId);
  removedNodes.add(nodeId, isUnstarted);
  if (wasWorker) compactRemovedWorkers(tables, members);
  const losesVoter = removedNodes.removalCount > before.removalCount;
  if (losesVoter) removedNodes.workers = workerRules.withoutVoterDisk(before.workers, revision);
  const others = possibleHolders(removedNodes, members);
  // Without force, a voter is removed only while all workers respond, and can copy their records again.
  const mayHaveHeld = (it: Ownership): boolean =>
    losesVoter && !keepsRecords && workerRules.dependsOnHolders(before, it);
  const affected = findPartitions(
    offsets,
    (it) => it.owner === nodeId || it.earlier.includes(nodeId) || mayHaveHeld(it),
  );
  const forget = share((current) => {
    const left = wasWorker ? workerRules.withoutWorkerDisk(before, current, nodeId) : current;
    return forgetOwner(left, nodeId, revision, others);
  });
  for (const { sourceId, partition, ownership, offset } of affected) {
    if (!workerRules.survivesLoss(before, ownership, nodeId)) {
      removedNodes.addLoss(sourceId, partition, { nodeId, afterOffset: offset });
    }
    const removed = members.length > 0 ? nodeId : undefined;
    setOwnership(tables, { sourceId, partition }, forget(ownership), removed);
  }
  return { outcome: { ok: true, result: { changed: isNew } }, ownershipChanges: affected };
}

export function clearLost(
  { removedNodes }: SourceTables,
  { losses }: ClearLost,
): Outcome<ClearLost> {
  const applied = losses.map(({ sourceId, partition, nodeId }) =>
    removedNodes.removeLoss(sourceId, partition, nodeId)
  );
  return { ok: true, result: { applied } };
}

/**
 * Refused while a node owns a partition or may hold records of it. They would be taken for finished
 * once a new owner, which starts at offset 0, has committed a higher offset.
 */
export function deleteOffsets(
  { offsets, watermarks, removedNodes, tombstones, presences }: SourceTables,
  { sourceId, partition: selected }: DeleteOffsets,
  { revision }: ApplyContext,
): SourceEffect<DeleteOffsets> {
  const deleted = [sourceId, internalSourceOf(sourceId)].flatMap((sourceId) => {
    const partitions = new Set([
      ...offsets.get(sourceId)?.keys() ?? [],
      ...watermarks.get(sourceId)?.keys() ?? [],
      ...removedNodes.lost.get(sourceId)?.keys() ?? [],
    ]);
    return [...partitions]
      .sort((a, b) => a - b)
      .filter((partition) => selected === undefined || partition === selected)
      .map((partition) => ({ sourceId, partition }));
  });
  for (const id of deleted) {
    const refusal = checkUnowned(offsets, id);
    if (refusal !== undefined) return refused(refusal);
  }
  for (const { sourceId, partition } of deleted) {
    offsets.remove(sourceId, partition);
    watermarks.remove(sourceId, partition);
    removedNodes.lost.remove(sourceId, partition);
  }
  // Only a cluster that reports starts looks for older disks.
  if (presences.length > 0 && deleted.length > 0) {
    tombstones.addDeletion({ sourceId, partition: selected, revision });
  }
  const result = { deletedPartitions: new Set(deleted.map(({ partition }) => partition)).size };
  return { outcome: { ok: true, result }, ownershipChanges: deleted };
}

/** The effect of a command with an outcome for each entry. */
type PartitionsEffect = {
  readonly outcome: { readonly ok: true; readonly result: PartitionResults };
  readonly ownershipChanges: readonly PartitionId[];
};

/** `change` returns undefined to refuse an entry. Entries that name another epoch are refused. */
function changeOwnerships(
  tables: SourceTables,
  partitions: readonly PartitionEpoch[],
  change: (current: Ownership) => Ownership | undefined,
): PartitionsEffect {
  const changes: PartitionId[] = [];
  const changeShared = share(change);
  const applied = partitions.map((entry) => {
    const { sourceId, partition, epoch } = entry;
    const current = tables.offsets.ownership(sourceId, partition);
    const next = current.epoch === epoch ? changeShared(current) : undefined;
    if (next === undefined) return false;
    if (next === current) return true;
    setOwnership(tables, entry, next);
    changes.push(entry);
    return true;
  });
  return { outcome: { ok: true, result: { applied } }, ownershipChanges: changes };
}

/** Removes partitions of which nothing is known: no offset, no owner, no records anywhere. */
export function setOwnership(
  { offsets, pipelines, removedNodes, workerRules }: SourceTables,
  { sourceId, partition }: PartitionId,
  ownership: Ownership,
  removed?: NodeId,
): void {
  const current = offsets.get(sourceId)?.get(partition) ?? { offset: 0n, timestamp: undefined };
  // A sink with `exactlyOnce` can have records of a partition that has no offset yet.
  const isUnknown = current.offset === 0n && ownership.owner === undefined &&
    ownership.earlier.length === 0 && !pipelines.hasExactlyOnce;
  if (isUnknown) offsets.remove(sourceId, partition);
  else {
    const { epochEnds: _, ...committed } = current;
    const keepsRecent = removed !== undefined &&
      workerRules.keepsRecentEnds(removedNodes.workers, removed);
    const ends = withEpochEnds(endEpoch(current, ownership, removed, keepsRecent));
    offsets.put(sourceId, partition, { ...committed, ownership, ...ends });
  }
}

/**
 * An owner that has committed nothing in its last epoch keeps the end of the one before. That of the last
 * `removed` node stays, for the node that takes over its dead letters.
 */
function endEpoch(
  { ownership: current = NEVER_OWNED, offset, epochEnds = [] }: SourceOffset,
  next: Ownership,
  removed: NodeId | undefined,
  keepsRecent: boolean,
): readonly EpochEnd[] {
  const { owner } = current;
  const isKnown = owner === undefined || epochEnds.some(({ nodeId }) => nodeId === owner);
  const ends = isKnown || next.owner === owner
    ? epochEnds
    : [...epochEnds, { nodeId: owner, offset }];
  const isIn = ({ owner, earlier }: Ownership, id: NodeId) => id === owner || earlier.includes(id);
  // All nodes of a machine can be removed before the dead letters of the first are taken over.
  const recent = keepsRecent
    ? ends.filter(({ nodeId }) => !isIn(next, nodeId)).slice(-WORKER_LIMITS.rememberedEpochEnds)
    : [];
  return ends.filter(({ nodeId }) =>
    isIn(next, nodeId) || recent.some((end) => end.nodeId === nodeId) ||
    (removed === undefined ? !isIn(current, nodeId) : nodeId === removed)
  );
}

function withEpochEnds(epochEnds: readonly EpochEnd[] = []): Pick<SourceOffset, "epochEnds"> {
  return epochEnds.length === 0 ? {} : { epochEnds };
}

export function checkUnowned(
  offsets: SourceOffsetTable,
  id: PartitionId,
): CommandRefusal | undefined {
  const { owner } = offsets.ownership(id.sourceId, id.partition);
  if (owner === undefined) return checkSettled(offsets, id);
  return refuse("failed_precondition", `${describePartition(id)} is owned by node ${owner}`);
}

function checkSettled(offsets: SourceOffsetTable, id: PartitionId): CommandRefusal | undefined {
  const { earlier } = offsets.ownership(id.sourceId, id.partition);
  if (earlier.length === 0) return undefined;
  const [nodes, them] = earlier.length === 1 ? ["node", "it"] : ["nodes", "them"];
  return refuse(
    "failed_precondition",
    `${nodes} ${earlier.join(", ")} may still hold records of ${describePartition(id)}; start ` +
      `${them} again, or remove ${them} from the cluster`,
  );
}

function describePartition({ sourceId, partition }: PartitionId): string {
  return `partition ${partition} of source ${JSON.stringify(publicSourceOf(sourceId))}`;
}

function refused(outcome: CommandRefusal) {
  return { outcome, ownershipChanges: [] };
}
