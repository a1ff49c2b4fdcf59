import type { NodeId } from "../../base/mod.ts";
import {
  canSpare,
  findPartitionsOn,
  getOwnership,
  isGapOpen,
  type ReplicatedState,
} from "../../cluster/state/mod.ts";
import type { RecordRouter } from "../record_router.ts";

/** Records of a partition that another node has, or had. */
export type HeldPartition = {
  readonly sourceId: string;
  readonly partition: number;
  readonly nodeId: NodeId;
  /** They follow this offset. */
  readonly afterOffset: bigint;
};

/** The sources of which this node has copies of `owner` that are not yet the records of a new owner. */
export function findCopiedSources(
  state: ReplicatedState,
  { nodeId, copies, buffer }: RecordRouter,
  owner: NodeId,
): string[] {
  const found = new Set<string>();
  for (const id of copies.copyStore.partitions()) {
    if (found.has(id.sourceId)) continue;
    const { owner: current, earlier, epoch } = getOwnership(state, id);
    const own = buffer.findPartition(id.sourceId, id.partition);
    const isPending = current === nodeId
      ? own?.epoch !== epoch || own.hasEarlierOwners
      : current === undefined || earlier.includes(nodeId);
    const isOfOwner = current === owner || (earlier.includes(owner) && isPending);
    if (isOfOwner && copies.copyStore.has(id)) found.add(id.sourceId);
  }
  return [...found];
}

/**
 * Partitions that may have records of an absent owner, other than those with an open gap. `copiedSources` has,
 * by owner, what `findCopiedSources` returns on the other nodes; no entry if they cannot rule records out.
 */
export function findStrandedPartitions(
  state: ReplicatedState,
  absent: readonly NodeId[],
  copiedSources: ReadonlyMap<NodeId, ReadonlySet<string>>,
): HeldPartition[] {
  return findPartitionsOn(
    state,
    (ownership, sourceId) =>
      absent.filter((id) =>
        id === ownership.owner
          ? copiedSources.get(id)?.has(sourceId) !== false ||
            !absent.every((it) => canSpare(state, ownership, it))
          : ownership.earlier.includes(id) && copiedSources.get(id)?.has(sourceId) &&
            !isGapOpen(state, ownership)
      ),
  );
}
