/** What the ownership of a partition adds for workers, any number of which can vanish with their disks. */
import type { NodeId } from "../../../base/mod.ts";
import {
  type ClaimContext,
  claimOwnership,
  endExcuse,
  isDispensable,
  isMarked,
  type Ownership,
} from "./ownership.ts";
import type { ReadonlyRemovedNodes } from "./removed_nodes.ts";
import { hasHadWorkers, isWorker } from "./workers.ts";

type Nodes = Pick<ReadonlyRemovedNodes, "workers" | "removalCount">;

/** The members that can hold copies. */
export function possibleHolders(nodes: ReadonlyRemovedNodes, members: readonly NodeId[]): NodeId[] {
  return members.filter((id) => !nodes.has(id) && !isWorker(nodes.workers, id));
}

/** Whether every acknowledged record that is not finished is on a voter. */
export function isOnVoters({ workers, removalCount }: Nodes, ownership: Ownership): boolean {
  const { owner = 0, earlier, copies } = ownership;
  if (isMarked(ownership, removalCount) || copies?.onVotersAt === removalCount) return true;
  return ![owner, ...earlier].some((id) => isWorker(workers, id));
}

/** Whether the partition loses no acknowledged record with the disk of a voter or worker. */
export function survivesLoss(nodes: Nodes, ownership: Ownership, id: NodeId): boolean {
  return isDispensable(ownership, id, nodes.removalCount) ||
    (isWorker(nodes.workers, id) && isOnVoters(nodes, ownership));
}

/** Whether only absent workers have not settled, and the voters had all their records. */
export function lacksOnlyWorkers(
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
export function claimAmongWorkers(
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
export function withoutWorkerDisk(nodes: Nodes, current: Ownership, id: NodeId): Ownership {
  if (current.copies?.excused?.includes(id)) return endExcuse(current, id);
  const mayHaveHeld = current.owner === id || current.earlier.includes(id);
  return mayHaveHeld ? withoutMark(nodes, current) : current;
}

function withoutMark(nodes: Nodes, current: Ownership): Ownership {
  if (current.copies === undefined) return current;
  const voterMark = isOnVoters(nodes, current) && { onVotersAt: nodes.removalCount };
  return { ...current, copies: { since: current.copies.since, ...voterMark } };
}
