/**
 * Decides which nodes may connect. Both sides check the identity of the other against their
 * membership, because a node that has lost its disk has also lost its vote and must not rejoin as
 * the same member.
 */
import type { ClusterId, Incarnation, NodeId } from "../../base/mod.ts";
import { isAwaited, type Member } from "../raft/mod.ts";
import {
  type HelloFrame,
  type MemberHello,
  type MemberIdentity,
  PROTOCOL_VERSION,
  type Refusal,
  type RefusalReason,
} from "./frames/frame.ts";
import type { RemovedIds } from "./transport.ts";

export type Cluster = {
  readonly clusterId: ClusterId;
  readonly members: readonly Member[];
  /** Former members; none by default. */
  readonly removed?: RemovedIds;
};

/** The identity of this node. */
export type LocalNode = { readonly nodeId: NodeId; readonly incarnation: Incarnation };

const LOST_DATA_REMEDY = "its data directory was lost or replaced. Start it with its original " +
  "data directory; a node without it cannot rejoin under the same id";

const SEPARATE_CLUSTER_REMEDY =
  ". The caller's cluster has a member with this id and address. If this node was started alone " +
  "because its data directory was lost, it now forms a separate cluster, and the other one does not " +
  "receive its data. Stop it and restore its original data directory";

/** Returns a refusal if the caller uses another version of the protocol. */
export function checkVersion({ version }: HelloFrame): Refusal | undefined {
  if (version === PROTOCOL_VERSION) return undefined;
  return refusal(
    "version",
    `the caller uses protocol version ${version}, this node version ${PROTOCOL_VERSION}: ` +
      "run the same version of the program on all nodes",
  );
}

/** Returns a refusal if this node must not accept a connection from the sender of `hello`. */
export function checkCaller(
  local: LocalNode,
  cluster: Cluster | undefined,
  { own: caller, peer: expected, address }: MemberHello,
): Refusal | undefined {
  if (cluster === undefined) {
    return refusal("not_ready", `node ${local.nodeId} is starting or stopping`);
  }
  if (caller.clusterId !== cluster.clusterId) {
    const message = clusterMismatch(local.nodeId, cluster.clusterId, caller.clusterId);
    return refusal(
      "cluster",
      expected.nodeId === local.nodeId ? message + SEPARATE_CLUSTER_REMEDY : message,
    );
  }
  if (expected.nodeId !== local.nodeId) {
    return refusal(
      "wrong_node",
      `this is node ${local.nodeId}, not node ${expected.nodeId}: give each node its own address`,
    );
  }
  if (expected.incarnation !== local.incarnation) {
    return refusal(
      "incarnation",
      `node ${local.nodeId} is not the member that the caller knows: ${LOST_DATA_REMEDY}`,
    );
  }
  if (caller.nodeId === local.nodeId) {
    const message = `duplicate node id ${local.nodeId}: give each node its own --node-id`;
    return refusal("not_member", message);
  }
  // Later versions send their address.
  if (address === "") {
    return refusal(
      "version",
      `node ${caller.nodeId} runs version 0.1.0, which cannot be in a cluster with later versions: ` +
        "stop all nodes, then start them with the new version",
    );
  }
  const known = cluster.members.find((member) => member.id === caller.nodeId);
  if (known === undefined && cluster.removed?.has(caller.nodeId)) {
    return refusal("removed", removedNode(caller.nodeId, cluster.clusterId));
  }
  // A node of this cluster that is newer than the log of this one: it may even be the leader.
  if (known === undefined || isAwaited(known)) return undefined;
  if (known.incarnation !== caller.incarnation) {
    return refusal(
      "incarnation",
      `node ${caller.nodeId} is not the member that the cluster knows: ${LOST_DATA_REMEDY}`,
    );
  }
  return undefined;
}

/** Returns a refusal if the node `other`, which accepted the connection, is not `expected`. */
export function checkCallee(
  cluster: ClusterId,
  expected: Member,
  other: MemberIdentity,
): Refusal | undefined {
  if (other.clusterId !== cluster) {
    return refusal("cluster", clusterMismatch(other.nodeId, other.clusterId, cluster));
  }
  if (other.nodeId !== expected.id) {
    return refusal(
      "wrong_node",
      `the node at ${expected.address} is node ${other.nodeId}, not node ${expected.id}`,
    );
  }
  if (other.incarnation !== expected.incarnation) {
    return refusal(
      "incarnation",
      `node ${expected.id} is not the member that the cluster knows: ${LOST_DATA_REMEDY}`,
    );
  }
  return undefined;
}

/** Removed nodes stop with this message. */
function removedNode(node: NodeId, clusterId: ClusterId): string {
  return `node ${node} was removed from cluster ${clusterId}, and its id is not used again: delete ` +
    "its data directory; to add this machine again, choose a new --node-id";
}

function clusterMismatch(node: NodeId, clusterId: ClusterId, callerClusterId: ClusterId): string {
  return `node ${node} belongs to cluster ${clusterId}, the caller to ${callerClusterId}: check --peers and --data-dir`;
}

function refusal(reason: RefusalReason, message: string): Refusal {
  return { reason, message };
}
