import type { NodeId } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";

export type PlanRole =
  /** The node is alone, or a member is too old for the plan. It claims each partition without a running owner. */
  | "unplanned"
  /** The node leads, so it lists the partitions of all sources, and assigns them. */
  | "planner"
  | "member";

export function findPlanRole(plane: ControlPlane, nodeId: NodeId): PlanRole {
  const { localMembers, leadership } = plane;
  if (localMembers.length <= 1) return "unplanned";
  return leadership.leader === nodeId ? "planner" : "member";
}

/** What a node does for a built-in source, besides reading the partitions that it owns. */
export type SourceDuty =
  /** The pipeline names another node, so this one does not even read those. */
  | "elsewhere"
  | "claim_all"
  /** A pipeline with files and without `node` stays with its first owner. */
  | "claim_unowned"
  | "list"
  | "none";

/** `pinnedTo`: the node that a pipeline of the source names. */
export function findSourceDuty(
  plane: ControlPlane,
  nodeId: NodeId,
  { pinnedTo, isLocal }: { readonly pinnedTo: NodeId | undefined; readonly isLocal: boolean },
): SourceDuty {
  if (pinnedTo !== undefined) return pinnedTo === nodeId ? "claim_all" : "elsewhere";
  if (isLocal) {
    const isWorker = plane.localMembers.some(({ id, worker }) => id === nodeId && worker);
    return isWorker ? "none" : "claim_unowned";
  }
  const role = findPlanRole(plane, nodeId);
  return role === "unplanned" ? "claim_all" : role === "planner" ? "list" : "none";
}
