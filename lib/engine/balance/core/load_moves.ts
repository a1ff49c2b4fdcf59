import { LOAD_LIMITS } from "../../../base/mod.ts";
import {
  findLeastLoaded,
  findTargets,
  heaviestFirst,
  type Placement,
  type PlannedPartition,
  type Share,
} from "./shares.ts";

/** Each busy node gives away partitions, if it and their targets all end up clearly below its present load. */
export function evenOutLoad(shares: readonly Share[]): Placement[] {
  return shares.filter(({ node, load }) => node.isMeasured && load >= LOAD_LIMITS.busy)
    .sort((a, b) => b.load - a.load)
    .flatMap((donor) => relieve(shares, donor));
}

function relieve(shares: readonly Share[], donor: Share): Placement[] {
  const { busy, gain, idle } = LOAD_LIMITS;
  const goal = donor.load - gain;
  const tried = new Map<PlannedPartition, Share>();
  for (const partition of heaviestFirst(donor.movable.keys())) {
    const { load, left } = partition;
    if (load < idle || donor.load < Math.min(busy, goal)) break;
    // The base load can be a part of its own that the estimate misses, and would follow it from node to node.
    if (left !== undefined && donor.load - donor.node.baseLoad - load < gain) continue;
    const target = findLeastLoaded(
      findTargets(shares, donor, partition).filter(({ node }) =>
        node.isMeasured && !(left?.isRecent && left.nodeId === node.nodeId)
      ),
    );
    if (target === undefined || target.load + load > donor.load - gain) continue;
    shiftLoad(donor, target, load);
    tried.set(partition, target);
  }
  const isWorthwhile = donor.load <= goal;
  for (const [{ load }, target] of tried) shiftLoad(target, donor, load);
  if (!isWorthwhile) return [];
  return Array.from(tried, ([partition, target]) => donor.give(partition, target, "load"));
}

function shiftLoad(from: Share, to: Share, load: number): void {
  from.load -= load;
  to.load += load;
}
