import type { NodeId } from "../../base/mod.ts";
import type { CallOptions, ControlPlane } from "../../cluster/node/api.ts";
import {
  canSpare,
  countsDiskOf,
  getOwnedPartitions,
  getOwnership,
  getUnsettledPartitions,
  type PartitionId,
} from "../../cluster/state/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { findHolders } from "./copied_letters.ts";
import type { MemberCalls } from "./member_calls.ts";

type Cluster = {
  readonly plane: ControlPlane;
  readonly records: RecordRouter;
  readonly calls: MemberCalls;
};

/** Whether the node's records and dead letters are on other nodes too, or can be read again. */
export async function isDispensable(
  id: NodeId,
  { plane, records, calls }: Cluster,
  options: CallOptions,
): Promise<boolean> {
  const { copies: { placement }, pipelines } = records;
  if (!placement.isPossible) return false;
  if (!countsDiskOf(plane.localState, id)) return true;
  const { holders } = await findHolders(calls, records, id, []);
  const silent = plane.localMembers.filter((it) => it.voter && it.id !== id).map((it) => it.id)
    .filter((other) => !holders.some(({ nodeId }) => nodeId === other));
  return await plane.read((state) => {
    const hasCopies = (partition: PartitionId) => {
      if (
        !placement.needsCopies(partition.sourceId) &&
        !placement.isBoundToOwner(partition.sourceId) &&
        pipelines.nodeFor(state, partition.sourceId) !== id
      ) return true;
      const ownership = getOwnership(state, partition);
      const { owner, earlier, copies: { excused = [] } = {} } = ownership;
      // A node that does not respond can be the second disk.
      const mayHold = (other: NodeId) =>
        !excused.includes(other) && !state.removedNodes.has(other) &&
        (owner === id || owner === other || earlier.includes(other));
      return canSpare(state, ownership, id) && (excused.includes(id) || !silent.some(mayHold));
    };
    const hasLetterCopies = holders.some((it) =>
      it.isComplete && it.removalCount === state.removedNodes.removalCount
    );
    return hasLetterCopies &&
      [...getOwnedPartitions(state, id), ...getUnsettledPartitions(state, id)].every(hasCopies);
  }, { ...options, consistency: "linearizable" });
}
