import { LOAD_LIMITS } from "../../../base/mod.ts";
import {
  findSmallest,
  findTargets,
  type Placement,
  type PlannedPartition,
  type Share,
} from "./shares.ts";

/** The nodes that may stay busy after their moves for load, since the other partitions take up the time that is freed. */
export function findFull(shares: readonly Share[]): Set<Share> {
  const { target, gain } = LOAD_LIMITS;
  return new Set(
    shares.filter(({ load, node }) => load - node.baseLoad >= (node.isMeasured ? target : gain)),
  );
}

/** Evens out the numbers of partitions with the fewest moves, as far as that gives no reason for a move for load. */
export function evenOutCounts(shares: readonly Share[], full: ReadonlySet<Share>): Placement[] {
  let donors = shares.map((share) => ({ share, stack: stackMovable(share) }));
  const moves: Placement[] = [];
  for (;;) {
    const least = Math.min(...shares.map(({ count }) => count));
    donors = donors.filter(({ share, stack }) => stack.length > 0 && share.count > least + 1);
    if (donors.length === 0) return moves;
    const { share, stack } = donors.reduce((a, b) => b.share.count > a.share.count ? b : a);
    const partition = stack.pop() as PlannedPartition;
    const targets = findTargets(shares, share, partition)
      .filter((it) => !full.has(it) || full.has(share))
      .filter((it) => share.count > it.count + 1 && keepsLoadEven(share, it, partition));
    const target = findSmallest(targets, partition);
    if (target !== undefined) moves.push(share.give(partition, target, "count"));
  }
}

/** The last one leaves first: a light one, of the source of which the node has the most. */
function stackMovable({ movable }: Share): PlannedPartition[] {
  const weightOf = ({ load }: PlannedPartition): number => Math.floor(load / LOAD_LIMITS.gain);
  return [...movable]
    .sort(([a, placeOfA], [b, placeOfB]) => weightOf(b) - weightOf(a) || placeOfA - placeOfB)
    .map(([partition]) => partition);
}

function keepsLoadEven(donor: Share, target: Share, { load, left }: PlannedPartition): boolean {
  const { busy, gain, idle } = LOAD_LIMITS;
  // Between two bursts it looks idle.
  if (left?.nodeId === target.node.nodeId) return false;
  if (load < idle || target.load + load < busy - gain) return true;
  return target.node.isMeasured && target.load + load <= donor.load;
}
