import { LOAD_LIMITS } from "../../../base/mod.ts";
import { evenOutCounts, findFull } from "./count_moves.ts";
import { evenOutLoad } from "./load_moves.ts";
import {
  countShares,
  findFirstOwners,
  findLeastLoaded,
  findSmallest,
  findTargets,
  heaviestFirst,
  type Placement,
  type PlannedNode,
  type PlannedPartition,
  type Share,
} from "./shares.ts";

export type Plan = {
  /** Owners for the partitions that have none. */
  readonly assignments: readonly Placement[];
  readonly moves: readonly Placement[];
};

/**
 * Puts each partition on a node that can run it, then evens out load, and then counts. Partitions of other
 * owners than `nodes` stay where they are.
 */
export function planCluster(
  nodes: readonly PlannedNode[],
  partitions: readonly PlannedPartition[],
): Plan {
  const shares = countShares(nodes, partitions);
  const full = findFull(shares);
  const unowned = heaviestFirst(partitions.filter(({ owner }) => owner === undefined));
  const assignments = unowned.flatMap((partition) =>
    choose(findFirstOwners(shares, partition), partition)?.take(partition, "unowned") ?? []
  );
  const misplaced = shares.flatMap((donor) => moveMisplaced(shares, donor));
  return {
    assignments,
    moves: [...misplaced, ...evenOutLoad(shares), ...evenOutCounts(shares, full)],
  };
}

function moveMisplaced(shares: readonly Share[], donor: Share): Placement[] {
  const misplaced = donor.movable.keys().filter((it) => !donor.isBestFor(it));
  return heaviestFirst(misplaced).flatMap((partition) => {
    const isBetter = (it: Share): boolean => it.rankFor(partition) < donor.rankFor(partition);
    const target = shares.find((it) => it.node.nodeId === partition.returnsTo && isBetter(it)) ??
      choose(findTargets(shares, donor, partition).filter(isBetter), partition);
    if (target === undefined) return [];
    // A node can crash again before the plan has settled.
    const isUrgent = !donor.canRun(partition) || donor.node.standing === "crashing";
    return donor.give(partition, target, isUrgent ? "rescue" : "preference");
  });
}

function choose(shares: readonly Share[], partition: PlannedPartition): Share | undefined {
  const isHeavy = partition.load >= LOAD_LIMITS.gain;
  return isHeavy ? findLeastLoaded(shares) : findSmallest(shares, partition);
}
