import { LOAD_LIMITS } from "../../../base/mod.ts";

/**
 * The nodes that these loads need, if none can be split (first-fit decreasing). The partitions of a saturated
 * node exceed `target` together, so the result grows until each has the time that it wants.
 */
export function countNeededNodes(loads: readonly number[]): number {
  const nodes: { load: number }[] = [];
  const heaviestFirst = loads.toSorted((a, b) => b - a);
  let rest = loads.reduce((sum, load) => sum + load, 0);
  for (const load of heaviestFirst) {
    // The plan would not move so little to a node of its own.
    if (nodes.length > 0 && rest < LOAD_LIMITS.gain) break;
    rest -= load;
    const node = nodes.find((it) => it.load + load <= LOAD_LIMITS.target);
    if (node === undefined) nodes.push({ load });
    else node.load += load;
  }
  return nodes.length;
}
