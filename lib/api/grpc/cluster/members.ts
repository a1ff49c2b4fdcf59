import { type NodeId, nodeId } from "../../../base/mod.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import { parseAddress } from "../rpc/addresses.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { RequestErrors } from "../rpc/validation.ts";

/** Returns the number of partitions that the node still hands over; 0 once it is removed. */
export type RemoveNode = (id: NodeId, force: boolean, options: CallOptions) => Promise<number>;

/** RouterAdmin.AddNode, RemoveNode and TransferLeadership. */
export function addMembers(
  methods: MethodRegistrar,
  { AddNode, RemoveNode, TransferLeadership }: RouterAdminDefinition,
  { plane }: HandlerContext,
  removeNode: RemoveNode,
): void {
  methods.unary(AddNode, async ({ node_id, raft_address }, call) => {
    const errors = new RequestErrors();
    const id = parseNodeId(errors, node_id);
    const address = parseAddress(errors, "raft_address", raft_address);
    errors.throwIfAny();
    await plane.changeMembers({ type: "add", id, address }, call);
    return { success: true };
  });

  methods.unary(RemoveNode, async ({ node_id, force }, call) => {
    const pending = await removeNode(requireNodeId(node_id), force, call);
    if (pending === 0) return { success: true };
    const error = `node ${node_id} is still handing over ${pending} partitions; repeat the request`;
    return { success: false, error, pending_partitions: pending };
  });

  methods.unary(TransferLeadership, async ({ node_id }, call) => {
    const target = node_id === "0" ? undefined : requireNodeId(node_id);
    return { success: true, leader_id: await plane.transferLeadership(target, call) };
  });
}

function requireNodeId(value: string): NodeId {
  const errors = new RequestErrors();
  const id = parseNodeId(errors, value);
  errors.throwIfAny();
  return id;
}

function parseNodeId(errors: RequestErrors, value: string): NodeId {
  const id = Number(value);
  if (id >= 1 && id <= Number.MAX_SAFE_INTEGER) return nodeId(id);
  errors.add("node_id", `must be from 1 to ${Number.MAX_SAFE_INTEGER}`);
  return nodeId(1);
}
