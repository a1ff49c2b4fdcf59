/**
 * The rules of feature version 7, in which a worker's disk is one of two. They apply to the log entries of that
 * version, which every program must apply as 0.7.0 does, and must never change.
 */
import type { NodeId } from "../../../base/mod.ts";
import type { StateParts } from "../state_parts.ts";
import {
  type ClaimContext,
  claimOwnership,
  endExcuse,
  hasGap,
  isDispensable,
  isMarked,
  type Ownership,
  share,
} from "./ownership.ts";
import { findPartitions, type SourcePartition } from "./source_offset_table.ts";
import type { Nodes, WorkerRules } from "./worker_ownership.ts";
import { hasHadWorkers, isWorker } from "./workers.ts";

export const VERSION_7_RULES: WorkerRules = {
  claim: claimAmongWorkers,
  findAwaited: (nodes, ownership, isAbsent) =>
    hasGap(ownership, nodes.removalCount, isAbsent) && !lacksOnlyWorkers(nodes, ownership, isAbsent)
      ? ownership.earlier
      : [],
  survivesLoss,
  dependsOnHolders: () => false,
  keepsRecentEnds: isWorker,
  mayExcuse: ({ workers }, { earlier }, id) => !isWorker(workers, id) || earlier.includes(id),
  withoutWorkerDisk,
  withoutVoterDisk: (workers, uncopiedSince) => ({
    ...workers,
    current: workers.current.map((it) => ({ ...it, uncopiedSince })),
  }),
};

/** Clears what these rules have stored. A mark may have counted a worker's disk, so the owners set it again. */
export function endVersion7(
  { offsets, removedNodes }: Pick<StateParts, "offsets" | "removedNodes">,
): readonly SourcePartition[] {
  if (!hasHadWorkers(removedNodes.workers)) return [];
  removedNodes.workers = VERSION_7_RULES.withoutVoterDisk(removedNodes.workers, 0);
  const unmark = share((it) => it.copies ? { ...it, copies: { since: it.copies.since } } : it);
  const changed = findPartitions(offsets, ({ copies }) => copies !== undefined);
  for (const { sourceId, partition, ownership } of changed) {
    const entry = offsets.get(sourceId)?.get(partition);
    if (entry) offsets.put(sourceId, partition, { ...entry, ownership: unmark(ownership) });
  }
  return changed;
}

/** Whether every acknowledged record that is not finished is on a voter. */
function isOnVoters({ workers, removalCount }: Nodes, ownership: Ownership): boolean {
  const { owner = 0, earlier, copies } = ownership;
  if (isMarked(ownership, removalCount) || copies?.onVotersAt === removalCount) return true;
  return ![owner, ...earlier].some((id) => isWorker(workers, id));
}

/** Whether the partition loses no acknowledged record with the disk of a voter or worker. */
function survivesLoss(nodes: Nodes, ownership: Ownership, id: NodeId): boolean {
  return isDispensable(ownership, id, nodes.removalCount) ||
    (isWorker(nodes.workers, id) && isOnVoters(nodes, ownership));
}

/** Whether only absent workers have not settled, and the voters had all their records. */
function lacksOnlyWorkers(
  nodes: Nodes,
  ownership: Ownership,
  isAbsent: (id: NodeId) => boolean,
): boolean {
  const isSpared = (id: NodeId): boolean =>
    ownership.copies?.excused?.includes(id) === true ||
    (isWorker(nodes.workers, id) && isAbsent(id));
  return ownership.earlier.every(isSpared) && isOnVoters(nodes, ownership);
}

/** The ownership after a claim. A worker always makes copies, and the only voter of a cluster cannot. */
function claimAmongWorkers(
  nodes: Nodes,
  current: Ownership,
  owner: NodeId,
  context: ClaimContext,
): Ownership {
  if (!isWorker(nodes.workers, owner)) {
    const next = claimOwnership(current, owner, context);
    return context.wantsCopies || !hasHadWorkers(nodes.workers) ? next : withoutMark(nodes, next);
  }
  const next = claimOwnership(endExcuse(current, owner), owner, { ...context, wantsCopies: true });
  if (next.copies === undefined || !isOnVoters(nodes, current)) return next;
  return { ...next, copies: { ...next.copies, onVotersAt: nodes.removalCount } };
}

/** The disk of a worker is gone. Records that it had are left on one voter, so a gap needs all of these. */
function withoutWorkerDisk(nodes: Nodes, current: Ownership, id: NodeId): Ownership {
  if (current.copies?.excused?.includes(id)) return endExcuse(current, id);
  const mayHaveHeld = current.owner === id || current.earlier.includes(id);
  return mayHaveHeld ? withoutMark(nodes, current) : current;
}

function withoutMark(nodes: Nodes, current: Ownership): Ownership {
  if (current.copies === undefined) return current;
  const voterMark = isOnVoters(nodes, current) && { onVotersAt: nodes.removalCount };
  return { ...current, copies: { since: current.copies.since, ...voterMark } };
}
