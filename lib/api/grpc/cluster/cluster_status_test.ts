import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import type { ClusterStatus, Role } from "../../../cluster/node/api.ts";
import { clusterHealth } from "./cluster_status.ts";

function status(leaderId: number | undefined, members: readonly [Role, boolean][]): ClusterStatus {
  return {
    nodeId: nodeId(1),
    clusterId: undefined,
    leaderId: leaderId === undefined ? undefined : nodeId(leaderId),
    term: 1,
    commitIndex: 0,
    appliedIndex: 0,
    members: members.map(([role, healthy], i) => ({
      nodeId: nodeId(i + 1),
      address: `h:${i + 1}`,
      role,
      healthy,
      matchIndex: 0,
      lastContact: undefined,
    })),
  };
}

Deno.test("a cluster is healthy if all members are, and degraded if only a quorum is", () => {
  const health = (...healthy: boolean[]) =>
    clusterHealth(status(1, healthy.map((one) => ["follower", one])));
  assert.equal(health(true), "CLUSTER_HEALTH_HEALTHY");
  assert.equal(health(true, true, true), "CLUSTER_HEALTH_HEALTHY");
  assert.equal(health(true, true, false), "CLUSTER_HEALTH_DEGRADED");
  assert.equal(health(true, false, false), "CLUSTER_HEALTH_UNHEALTHY");
  // Two of four voters are not a majority.
  assert.equal(health(true, true, false, false), "CLUSTER_HEALTH_UNHEALTHY");
});

Deno.test("a cluster without a leader is unhealthy", () => {
  const members: [Role, boolean][] = [["follower", true], ["candidate", true], ["follower", true]];
  assert.equal(clusterHealth(status(undefined, members)), "CLUSTER_HEALTH_UNHEALTHY");
});

Deno.test("a node that has not started yet does not matter", () => {
  const members: [Role, boolean][] = [["leader", true], ["awaited", false], ["awaited", false]];
  assert.equal(clusterHealth(status(1, members)), "CLUSTER_HEALTH_HEALTHY");
});

Deno.test("an unhealthy learner degrades the cluster", () => {
  const members = (learner: boolean): [Role, boolean][] => [["leader", true], ["learner", learner]];
  assert.equal(clusterHealth(status(1, members(true))), "CLUSTER_HEALTH_HEALTHY");
  assert.equal(clusterHealth(status(1, members(false))), "CLUSTER_HEALTH_DEGRADED");
});
