import type { LogIndex, NodeId } from "../../../base/mod.ts";
import type { Member, RaftCore } from "../../raft/mod.ts";
import { countRemovedWorkers, isRemovedWorker, type ReplicatedState } from "../../state/mod.ts";
import type { RemovedIds } from "../../transport/mod.ts";

/**
 * The nodes that the transport connects to, and those that it refuses as removed. A refused node stops for
 * good, so a removal counts only once it is applied: until then it can be truncated, and the cluster may need
 * the node's vote.
 */
export function admittedNodes(
  core: Pick<RaftCore, "membership" | "membershipAt">,
  { removedNodes }: ReplicatedState,
  appliedIndex: LogIndex,
): { readonly members: readonly Member[]; readonly removed: RemovedIds } {
  const applied = core.membershipAt(appliedIndex)?.members ?? [];
  const newest = core.membership?.members ?? [];
  const members = new Map([...applied, ...newest].map((member) => [member.id, member]));
  const { workers } = removedNodes;
  const voters = removedNodes.ids.difference(members);
  const leaving = [...members.keys()].filter((id) => isRemovedWorker(workers, id));
  const removed = {
    size: voters.size + countRemovedWorkers(workers) - leaving.length,
    has: (id: NodeId) => voters.has(id) || (isRemovedWorker(workers, id) && !members.has(id)),
  };
  return { members: [...members.values()], removed };
}
