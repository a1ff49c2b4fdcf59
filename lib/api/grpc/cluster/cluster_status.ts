import { LISTED_HELD_PARTITIONS } from "../../../base/mod.ts";
import type { NodeUsage } from "../../../engine/mod.ts";
import type { ClusterStatus, MemberStatus, Role } from "../../../cluster/node/api.ts";
import type { ClusterHealth } from "../../../../proto/gen/conveyor_etl/router/ClusterHealth.ts";
import type { GetClusterStatusResponse } from "../../../../proto/gen/conveyor_etl/router/GetClusterStatusResponse.ts";
import type { NodeStatus } from "../../../../proto/gen/conveyor_etl/router/NodeStatus.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { findHeldPartitions } from "../../../cluster/state/mod.ts";
import { toHeldPartition } from "../rpc/held_partition.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import { selectVisible } from "./problems.ts";
import { toStatusWarnings } from "./status_warnings.ts";

const NODE_ROLES = {
  leader: "NODE_ROLE_LEADER",
  follower: "NODE_ROLE_FOLLOWER",
  candidate: "NODE_ROLE_CANDIDATE",
  learner: "NODE_ROLE_LEARNER",
  // Older clients count every other role as a voter.
  worker: "NODE_ROLE_LEARNER",
  awaited: "NODE_ROLE_AWAITED",
  unknown: "NODE_ROLE_UNSPECIFIED",
} as const satisfies Record<Role, string>;

/** RouterAdmin.GetClusterStatus. */
export function addClusterStatus(
  methods: MethodRegistrar,
  { GetClusterStatus }: RouterAdminDefinition,
  context: HandlerContext,
  version: string,
  node: { readonly isInsecure?: boolean } | undefined,
): void {
  const { plane } = context;
  methods.unary(GetClusterStatus, async (_, { access }): Promise<GetClusterStatusResponse> => {
    const { status, usage, problems } = await context.problems?.survey() ??
      { status: await plane.status(), usage: [], problems: [] };
    const healthy = new Set(status.members.filter((it) => it.healthy).map((it) => it.nodeId));
    const { ownedCounts, held, removedIds } = await plane.read((state) => ({
      removedIds: [...state.removedNodes.ids],
      ownedCounts: new Map(usage.map(({ nodeId }) => [nodeId, state.offsets.ownedCount(nodeId)])),
      held: findHeldPartitions(state).filter(({ nodeId }) => !healthy.has(nodeId)),
    }), { consistency: "stale" });
    return {
      node_id: status.nodeId,
      leader_id: status.leaderId ?? 0,
      term: status.term,
      commit_index: status.commitIndex,
      applied_index: status.appliedIndex,
      nodes: status.members.map((member) => ({
        ...toNodeStatus(member),
        ...toUsage(usage.find(({ nodeId }) => nodeId === member.nodeId)),
        partitions_owned: ownedCounts.get(member.nodeId) ?? 0,
      })),
      health: plane.versionGate.problems.length > 0
        ? "CLUSTER_HEALTH_UNHEALTHY"
        : clusterHealth(status),
      revision: status.appliedIndex,
      version,
      cluster_id: status.clusterId ?? "",
      feature_version: plane.localState.featureVersion,
      warnings: toStatusWarnings(
        selectVisible(problems, access),
        status.nodeId,
        status.members.length <= 1,
      ),
      is_insecure: node?.isInsecure ?? false,
      held: held.slice(0, LISTED_HELD_PARTITIONS).map(toHeldPartition),
      next_node_id: Math.max(
        status.members.length === 0 ? status.nodeId : 0,
        ...status.members.filter(({ role }) => role !== "worker").map((it) => it.nodeId),
        ...removedIds,
      ) + 1,
    };
  });
}

function toNodeStatus(member: MemberStatus): NodeStatus {
  return {
    node_id: member.nodeId,
    address: member.address,
    role: NODE_ROLES[member.role],
    is_worker: member.role === "worker",
    healthy: member.healthy,
    match_index: member.matchIndex,
    last_contact: member.lastContact === undefined ? null : toTimestamp(member.lastContact),
  };
}

function toUsage(usage: NodeUsage | undefined): Partial<NodeStatus> {
  if (usage === undefined) return {};
  return {
    version: usage.version,
    memory_bytes: usage.memoryBytes,
    disk_free_bytes: usage.diskFreeBytes,
    disk_total_bytes: usage.diskTotalBytes,
    http_url: usage.httpUrl ?? "",
    dead_letters: usage.deadLetters ?? 0,
    ...usage.partitions !== undefined && { partitions_active: usage.partitions },
    ...usage.load !== undefined && { load: usage.load },
  };
}

/**
 * HEALTHY if all members that have started are healthy; DEGRADED with a leader and a healthy quorum; otherwise
 * UNHEALTHY.
 */
export function clusterHealth({ leaderId, members: all }: ClusterStatus): ClusterHealth {
  const members = all.filter(({ role }) => role !== "awaited");
  const voters = members.filter(({ role }) => role !== "learner" && role !== "worker");
  const healthyCount = voters.filter((member) => member.healthy).length;
  if (leaderId === undefined || healthyCount * 2 <= voters.length) {
    return "CLUSTER_HEALTH_UNHEALTHY";
  }
  return members.every((member) => member.healthy)
    ? "CLUSTER_HEALTH_HEALTHY"
    : "CLUSTER_HEALTH_DEGRADED";
}
