/** What the ownership of a partition adds for workers. Their disks never count. */
import type { NodeId, Revision } from "../../../base/mod.ts";
import {
  type ClaimContext,
  claimOwnership,
  hasGap,
  isDispensable,
  type Ownership,
} from "./ownership.ts";
import type { ReadonlyRemovedNodes } from "./removed_nodes.ts";
import { hasHadWorkers, isWorker, type Workers } from "./workers.ts";

export type Nodes = Pick<ReadonlyRemovedNodes, "workers" | "removalCount">;

/** The rules in which the feature versions differ. */
export interface WorkerRules {
  claim(nodes: Nodes, current: Ownership, owner: NodeId, context: ClaimContext): Ownership;
  /** The nodes for which the gap waits; empty once it is closed. */
  findAwaited(
    nodes: Nodes,
    ownership: Ownership,
    isAbsent: (id: NodeId) => boolean,
  ): readonly NodeId[];
  /** Whether the partition loses no acknowledged record with the disk of the node. */
  survivesLoss(nodes: Nodes, ownership: Ownership, id: NodeId): boolean;
  /** Whether only voters have its records, although none of them is its owner. */
  dependsOnHolders(nodes: Nodes, ownership: Ownership): boolean;
  /** Whether the removal of the node keeps the ends of the epochs of those that were removed just before. */
  keepsRecentEnds(workers: Workers, id: NodeId): boolean;
  mayExcuse(nodes: Nodes, ownership: Ownership, id: NodeId): boolean;
  withoutWorkerDisk(nodes: Nodes, current: Ownership, id: NodeId): Ownership;
  withoutVoterDisk(workers: Workers, revision: Revision): Workers;
}

export const WORKER_RULES: WorkerRules = {
  /** A worker always makes copies. A mark needs two voters. */
  claim({ workers }, current, owner, context): Ownership {
    if (!isWorker(workers, owner)) return claimOwnership(current, owner, context);
    const next = claimOwnership(current, owner, { ...context, wantsCopies: true });
    const hasTwoVoters = context.wantsCopies && context.members.length > 1;
    return hasTwoVoters || !next.copies ? next : { ...next, copies: { since: next.copies.since } };
  },
  findAwaited({ workers, removalCount }, ownership, isAbsent): readonly NodeId[] {
    const earlier = ownership.earlier.filter((id) => !isWorker(workers, id));
    return hasGap({ ...ownership, earlier }, removalCount, isAbsent) ? earlier : [];
  },
  survivesLoss: ({ workers, removalCount }, ownership, id) =>
    isWorker(workers, id) || isDispensable(ownership, id, removalCount),
  dependsOnHolders: ({ workers }, { owner, earlier }) =>
    (owner === undefined ? earlier : [owner]).some((id) => isWorker(workers, id)),
  keepsRecentEnds: hasHadWorkers,
  mayExcuse: ({ workers }, _, id) => !isWorker(workers, id),
  withoutWorkerDisk: (_, current) => current,
  withoutVoterDisk: (workers) => workers,
};

/** The members that can hold copies. */
export function possibleHolders(nodes: ReadonlyRemovedNodes, members: readonly NodeId[]): NodeId[] {
  return members.filter((id) => !nodes.has(id) && !isWorker(nodes.workers, id));
}
