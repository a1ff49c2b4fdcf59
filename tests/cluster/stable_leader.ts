import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, type TestCluster } from "../support/cluster.ts";

/** A busy machine has elections without a cause at the default timeout. */
export const LONG_ELECTION_TIMEOUT = { CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1500" };

/** Checks that `body` does not cause an election. The cluster needs `LONG_ELECTION_TIMEOUT`. */
export async function assertLeaderStays(
  cluster: TestCluster,
  body: (leader: ClusterNode) => Promise<void>,
): Promise<void> {
  const leader = await cluster.leader();
  const before = await leadership(leader);
  await body(leader);
  assert.equal(await leadership(leader), before);
}

async function leadership(node: ClusterNode): Promise<string> {
  const { leader_id, term } = await node.client.call(PROTOS.admin.GetClusterStatus, {});
  return `leader ${leader_id} term ${term}`;
}
