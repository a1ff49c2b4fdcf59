/** Decides which problems the nodes of a cluster have. */
import { createProblem, type NodeId, type Problem } from "../../base/mod.ts";
import type { ClusterStatus } from "../../cluster/node/api.ts";
import type { NodeProblems } from "../balance/messages.ts";

/** What a node says about itself. */
export type NodeReport = {
  readonly nodeId: NodeId;
  /** The problems of its settings, certificates and clock. */
  readonly problems?: readonly Problem[] | undefined;
  readonly placement?: NodeProblems | undefined;
  readonly sendsAlerts?: boolean | undefined;
};

export function describeNoMajority(nodeId: NodeId): Problem {
  return createProblem("no_majority", { nodeId, text: "knows no leader, and accepts no records" });
}

/** A node can be replaced only with a majority, so without one the remedy is another. */
export function withoutMajority(problem: Problem): Problem {
  if (problem.code !== "node_absent" && problem.code !== "records_held") return problem;
  return { ...problem, remedy: "start the node; without a majority, it cannot be replaced" };
}

/** `reports` are those of the nodes that have answered all requests. */
export function findNodeProblems(
  { nodeId: ownId, leaderId, members }: Pick<ClusterStatus, "nodeId" | "leaderId" | "members">,
  reports: readonly NodeReport[],
): Problem[] {
  const found = leaderId === undefined ? [describeNoMajority(ownId)] : [];
  const hasAlerts = reports.some(({ sendsAlerts }) => sendsAlerts);
  for (const { nodeId, role, healthy, lastContact } of members) {
    const report = reports.find((it) => it.nodeId === nodeId);
    if (report === undefined && role !== "awaited") {
      const text = healthy ? "has not answered in time" : "does not respond";
      found.push(createProblem("node_absent", { nodeId, since: lastContact, text }));
    }
    if (hasAlerts && report?.sendsAlerts === false && role !== "worker") {
      found.push(createProblem("alerts_not_set", { nodeId, text: "has no alerts.url" }));
    }
  }
  for (const { nodeId, problems = [], placement } of reports.toSorted(byNode)) {
    const own = placement === undefined ? problems : problems.concat(ofPlacement(placement));
    for (const problem of own) found.push({ ...problem, nodeId });
  }
  return found;
}

/** A new cluster of two is a choice, but two that are left of three are a replacement that is not finished. */
export function findMissingVoter(
  { members }: Pick<ClusterStatus, "members">,
  removalCount: number,
): Problem[] {
  const voters = members.filter(({ role }) => role !== "learner" && role !== "worker");
  if (removalCount === 0 || voters.length !== 2) return [];
  const ids = voters.map(({ nodeId }) => nodeId).join(" and ");
  const text = `only nodes ${ids} vote; the cluster stops if one of them fails`;
  return [createProblem("two_voters", { text })];
}

function byNode(a: NodeReport, b: NodeReport): number {
  return a.nodeId - b.nodeId;
}

function ofPlacement({ crashCount, waitMs, unfit }: NodeProblems): Problem[] {
  const found = unfit.map(([pipelineId, text]) =>
    createProblem("node_unfit", { pipelineId, text })
  );
  if (waitMs === 0) return found;
  const wait = `other nodes get its partitions for another ${Math.ceil(waitMs / 1_000)} s`;
  const text = `has crashed ${crashCount} times in a row; ${wait}`;
  return [createProblem("node_crashing", { text }), ...found];
}
