import { appendTo, type NodeId } from "../../../base/mod.ts";

export type PlannedPartition = {
  readonly sourceId: string;
  readonly partition: number;
  /** Undefined if it needs an owner. */
  readonly owner: NodeId | undefined;
  /** Otherwise it only counts as load of its owner. */
  readonly isMovable: boolean;
};

export type Placement = PlannedPartition & { readonly target: NodeId };

export type Plan = {
  /** Owners for the partitions that have none. */
  readonly assignments: readonly Placement[];
  readonly moves: readonly Placement[];
};

type Share = {
  readonly nodeId: NodeId;
  count: number;
  readonly countsBySource: Map<string, number>;
  /** Movable partitions, by how many of the same source precede them on this node. */
  readonly movableByRank: Map<number, PlannedPartition[]>;
};

/**
 * Spreads partitions over `nodes` with the fewest moves. Afterwards, a node with a movable partition has at
 * most one more than any other. Partitions of other owners stay where they are.
 */
export function planCluster(
  nodes: readonly NodeId[],
  partitions: readonly PlannedPartition[],
): Plan {
  if (nodes.length === 0) return { assignments: [], moves: [] };
  const shares = countShares(nodes, partitions);
  const assignments = partitions.filter(({ owner }) => owner === undefined)
    .map((partition) => place(shares, partition));
  return { assignments, moves: planMoves(shares) };
}

function countShares(nodes: readonly NodeId[], partitions: readonly PlannedPartition[]): Share[] {
  const shares = new Map<NodeId | undefined, Share>();
  for (const nodeId of nodes.toSorted((a, b) => a - b)) {
    shares.set(nodeId, { nodeId, count: 0, countsBySource: new Map(), movableByRank: new Map() });
  }
  for (const partition of partitions) {
    const share = shares.get(partition.owner);
    if (share === undefined) continue;
    if (partition.isMovable) appendTo(share.movableByRank, countOf(share, partition), partition);
    add(share, partition, 1);
  }
  return [...shares.values()];
}

function planMoves(shares: readonly Share[]): Placement[] {
  // A node first gives up partitions of the source of which it has the most.
  let donors = shares.map((share) => ({
    share,
    movable: [...share.movableByRank].sort(([a], [b]) => a - b).flatMap(([, ranked]) => ranked),
  }));
  const moves: Placement[] = [];
  for (;;) {
    const least = Math.min(...shares.map(({ count }) => count));
    donors = donors.filter(({ share, movable }) => movable.length > 0 && share.count > least + 1);
    if (donors.length === 0) return moves;
    const { share, movable } = donors.reduce((a, b) => b.share.count > a.share.count ? b : a);
    const partition = movable.pop() as PlannedPartition;
    add(share, partition, -1);
    moves.push(place(shares, partition));
  }
}

/** Adds the partition to the smallest share; among equal ones, to that with the fewest of its source. */
function place(shares: readonly Share[], partition: PlannedPartition): Placement {
  const smallest = shares.reduce((a, b) =>
    (b.count - a.count || countOf(b, partition) - countOf(a, partition)) < 0 ? b : a
  );
  add(smallest, partition, 1);
  return { ...partition, target: smallest.nodeId };
}

function countOf({ countsBySource }: Share, { sourceId }: PlannedPartition): number {
  return countsBySource.get(sourceId) ?? 0;
}

function add(share: Share, partition: PlannedPartition, change: 1 | -1): void {
  share.count += change;
  share.countsBySource.set(partition.sourceId, countOf(share, partition) + change);
}
