import type { LogIndex, NodeId } from "../../../base/mod.ts";
import type { Member, RaftCore } from "../../raft/mod.ts";
import type { ReplicatedState } from "../../state/mod.ts";

/**
 * The nodes that the transport connects to, and those that it refuses as removed. A refused node stops for
 * good, so a removal counts only once it is applied: until then it can be truncated, and the cluster may need
 * the node's vote.
 */
export function admittedNodes(
  core: Pick<RaftCore, "membership" | "membershipAt">,
  { removedNodes }: ReplicatedState,
  appliedIndex: LogIndex,
): { readonly members: readonly Member[]; readonly removed: ReadonlySet<NodeId> } {
  const applied = core.membershipAt(appliedIndex)?.members ?? [];
  const newest = core.membership?.members ?? [];
  const members = new Map([...applied, ...newest].map((member) => [member.id, member]));
  return { members: [...members.values()], removed: removedNodes.ids.difference(members) };
}
