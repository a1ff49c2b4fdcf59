import type { NodeId } from "../../../base/mod.ts";
import { planPartitions } from "../../../cluster/state/mod.ts";

/**
 * Distributes the partitions of a built-in source over `nodes`: evenly, and with as few moves as that
 * allows. `ownerOf` returns the current owner. All nodes come to the same result.
 */
export function planSource(
  sourceId: string,
  numbers: readonly number[],
  nodes: readonly NodeId[],
  ownerOf: (number: number) => NodeId | undefined,
): ReadonlyMap<NodeId, readonly number[]> {
  const sorted = [...nodes].sort((a, b) => a - b);
  // Sources with a single partition must not all go to the same node.
  const first = sum(new TextEncoder().encode(sourceId)) % sorted.length;
  const members = sorted.map((id, i) => ({
    serviceId: String(id),
    preferences: i === first ? numbers.keys().toArray() : [],
  }));
  const plan = planPartitions(numbers.length, members, (index) => {
    const owner = ownerOf(numbers[index] ?? 0);
    return owner === undefined ? undefined : String(owner);
  });
  return new Map(sorted.map((id) => [
    id,
    (plan.get(String(id)) ?? []).flatMap((index) => numbers[index] ?? []),
  ]));
}

function sum(bytes: Uint8Array): number {
  return bytes.reduce((total, byte) => total + byte, 0);
}
