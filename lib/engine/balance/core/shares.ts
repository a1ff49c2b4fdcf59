/** The nodes while a plan is made: what each one has, and which of them a partition may go to. */
import type { NodeId } from "../../../base/mod.ts";
import type { Standing } from "./standing.ts";

export type PlannedNode = {
  readonly nodeId: NodeId;
  readonly standing: Standing;
  /** True for a voter with `records.prefer_workers`. */
  readonly isReserve: boolean;
  /** The load that belongs to no partition. 1 is a whole core. */
  readonly baseLoad: number;
  /** False while its reported load dates from before a move. */
  readonly isMeasured: boolean;
};

export type PlannedPartition = {
  readonly sourceId: string;
  readonly partition: number;
  /** Undefined if it needs an owner. */
  readonly owner: NodeId | undefined;
  /** Otherwise it only counts as work of its owner. */
  readonly isMovable: boolean;
  readonly load: number;
  /** The nodes that cannot run it. */
  readonly unfit: readonly NodeId[];
  /** The previous owner, if the partition has been blocked since its move. */
  readonly returnsTo?: NodeId | undefined;
  /** The node that it has last left for load. */
  readonly left?: { readonly nodeId: NodeId; readonly isRecent: boolean } | undefined;
};

export type PlacementReason =
  | "unowned"
  /** The owner cannot run the partition, or keeps crashing. */
  | "rescue"
  /** The owner is a voter that leaves pipelines to workers. */
  | "preference"
  | "load"
  | "count";

export type Placement = PlannedPartition & {
  readonly target: NodeId;
  readonly reason: PlacementReason;
};

/** A partition belongs on a node of the lowest rank. */
const RANKS = { normal: 0, reserve: 1, doubted: 2, crashing: 3, unfit: 4 } as const;

export class Share {
  count = 0;
  load: number;
  /** The partitions that can still leave, each with the number of those of its source before it. */
  readonly movable = new Map<PlannedPartition, number>();
  readonly #countsBySource = new Map<string, number>();

  constructor(readonly node: PlannedNode) {
    this.load = node.baseLoad;
  }

  countOf({ sourceId }: PlannedPartition): number {
    return this.#countsBySource.get(sourceId) ?? 0;
  }

  add(partition: PlannedPartition, change: 1 | -1): void {
    this.count += change;
    this.load += change * partition.load;
    this.#countsBySource.set(partition.sourceId, this.countOf(partition) + change);
  }

  take(partition: PlannedPartition, reason: PlacementReason): Placement {
    this.add(partition, 1);
    return { ...partition, target: this.node.nodeId, reason };
  }

  /** A partition moves at most once in a plan. */
  give(partition: PlannedPartition, target: Share, reason: PlacementReason): Placement {
    this.movable.delete(partition);
    this.add(partition, -1);
    return target.take(partition, reason);
  }

  canRun({ unfit }: PlannedPartition): boolean {
    return !unfit.includes(this.node.nodeId);
  }

  rankFor(partition: PlannedPartition): number {
    if (!this.canRun(partition)) return RANKS.unfit;
    if (this.node.standing === "crashing") return RANKS.crashing;
    return this.node.isReserve ? RANKS.reserve : RANKS.normal;
  }

  isBestFor(partition: PlannedPartition): boolean {
    return this.rankFor(partition) === RANKS.normal;
  }
}

/** Leaves out the partitions of other owners. */
export function countShares(
  nodes: readonly PlannedNode[],
  partitions: readonly PlannedPartition[],
): Share[] {
  const sorted = nodes.toSorted((a, b) => a.nodeId - b.nodeId);
  const shares = new Map<NodeId | undefined, Share>(sorted.map((it) => [it.nodeId, new Share(it)]));
  for (const partition of partitions) {
    const share = shares.get(partition.owner);
    if (partition.isMovable) share?.movable.set(partition, share.countOf(partition));
    share?.add(partition, 1);
  }
  return [...shares.values()];
}

/** The nodes for a partition without an owner. It could not go back, so it avoids a node that has returned others. */
export function findFirstOwners(shares: readonly Share[], partition: PlannedPartition): Share[] {
  return findLowest(
    shares,
    (it) =>
      Math.max(it.rankFor(partition), it.node.standing === "ready" ? RANKS.normal : RANKS.doubted),
  );
}

/** The nodes to which a partition may move. */
export function findTargets(
  shares: readonly Share[],
  donor: Share,
  partition: PlannedPartition,
): Share[] {
  const open = shares.filter((it) =>
    it.canRun(partition) && (it === donor || it.node.standing !== "waiting")
  );
  return findLowest(open, (it) => it.rankFor(partition)).filter((it) => it !== donor);
}

/** The smallest share; among equal ones, that with the fewest partitions of the same source. */
export function findSmallest(
  shares: readonly Share[],
  partition: PlannedPartition,
): Share | undefined {
  return findLowest(findLowest(shares, ({ count }) => count), (it) => it.countOf(partition))[0];
}

export function findLeastLoaded(shares: readonly Share[]): Share | undefined {
  return findLowest(shares, ({ load }) => load)[0];
}

export function heaviestFirst(partitions: Iterable<PlannedPartition>): PlannedPartition[] {
  return [...partitions].sort((a, b) => b.load - a.load);
}

function findLowest(shares: readonly Share[], valueOf: (share: Share) => number): Share[] {
  const lowest = Math.min(...shares.map(valueOf));
  return shares.filter((it) => valueOf(it) === lowest);
}
