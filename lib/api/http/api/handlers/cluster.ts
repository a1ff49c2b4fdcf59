import type { NodeStatus__Output } from "../../../../../proto/gen/conveyor_etl/router/NodeStatus.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { ClusterNode } from "../contract.ts";
import { toEnum, toHeldPartition, toTime } from "../convert.ts";
import type { Handlers } from "../handler.ts";

export const CLUSTER_HANDLERS = {
  "GET /api/cluster": async (_parameters, { grpc }) => {
    const status = await grpc.call(loadProtos().admin.GetClusterStatus, {});
    return {
      cluster_id: status.cluster_id,
      node_id: Number(status.node_id),
      version: status.version,
      leader_id: Number(status.leader_id) || null,
      next_node_id: Number(status.next_node_id),
      term: Number(status.term),
      revision: Number(status.revision),
      health: toEnum(status.health, "CLUSTER_HEALTH_"),
      warnings: status.warnings,
      is_insecure: status.is_insecure,
      nodes: status.nodes.map(toNode),
      held: status.held.map(toHeldPartition),
    };
  },
} satisfies Partial<Handlers>;

function toNode(node: NodeStatus__Output): ClusterNode {
  return {
    id: Number(node.node_id),
    address: node.address,
    role: node.is_worker ? "worker" : toEnum(node.role, "NODE_ROLE_"),
    is_healthy: node.healthy,
    last_contact: toTime(node.last_contact),
    match_index: Number(node.match_index),
    http_url: node.http_url || null,
    ...toUsage(node),
  };
}

/** Unknown for a node that does not respond. */
function toUsage(node: NodeStatus__Output): Pick<ClusterNode, "version" | NodeUsage> {
  const { version, partitions_owned, memory_bytes, disk_free_bytes, disk_total_bytes } = node;
  const isKnown = version !== "";
  const isDiskKnown = disk_total_bytes !== "0";
  return {
    version,
    partitions_owned: isKnown ? partitions_owned : null,
    partitions_active: node.partitions_active ?? null,
    load: node.load ?? null,
    dead_letters: isKnown ? Number(node.dead_letters) : null,
    memory_bytes: isKnown ? Number(memory_bytes) : null,
    disk_free_bytes: isDiskKnown ? Number(disk_free_bytes) : null,
    disk_total_bytes: isDiskKnown ? Number(disk_total_bytes) : null,
  };
}

type NodeUsage =
  | "partitions_owned"
  | "partitions_active"
  | "load"
  | "dead_letters"
  | "memory_bytes"
  | `disk_${"free" | "total"}_bytes`;
