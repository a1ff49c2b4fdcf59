import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, nodeId } from "../../../base/mod.ts";
import type { Membership } from "../../raft/mod.ts";
import { ReplicatedState } from "../../state/mod.ts";
import { admittedNodes } from "./admitted_nodes.ts";

function membership(index: number, ids: readonly number[]): Membership {
  const members = ids.map((id) => {
    return { id: nodeId(id), address: `n${id}`, incarnation: `${id}` as Incarnation, voter: true };
  });
  return { clusterId: "cluster" as ClusterId, index, members };
}

Deno.test("a node is refused only after its removal is applied", () => {
  const [before, after] = [membership(1, [1, 2, 3]), membership(3, [1, 2])];
  const core = { membership: after, membershipAt: (index: number) => index < 3 ? before : after };
  const state = new ReplicatedState();
  state.apply({ at: 0, command: { type: "forget_node", nodeId: nodeId(3) } }, 2);
  const admittedAt = (index: number) => {
    const { members, removed } = admittedNodes(core, state, index);
    return { members, removed: new Set([1, 2, 3].map(nodeId).filter(removed.has)) };
  };
  assert.deepEqual(admittedAt(2), { members: before.members, removed: new Set() });
  assert.deepEqual(admittedAt(3), {
    members: after.members,
    removed: new Set([3]),
  });
});
