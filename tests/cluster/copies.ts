// Shared by the tests of `copies_*_test.ts`.

import { WORKING_VERSION } from "../../lib/cluster/state/mod.ts";
import { type ClusterNode, PROTOS, type TestCluster } from "../support/cluster.ts";
import { until } from "../support/until.ts";

export const HOOKS = "{ http: {} }";
export const SHORT_TIMEOUT = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" };

export async function waitForCopies(cluster: TestCluster): Promise<void> {
  await until("all nodes know copies", async () => {
    const statuses = await Promise.all(cluster.running.map((node) => node.status()));
    return statuses.every((it) => (it?.feature_version ?? 0) >= WORKING_VERSION) || undefined;
  });
}

export function ownerOf(cluster: TestCluster, source_id: string): Promise<ClusterNode> {
  return until(`${source_id} has an owner`, async () => {
    const { client } = cluster.running[0] as ClusterNode;
    const { owners } = await client.call(PROTOS.checkpoint.GetSourceOffset, { source_id });
    return cluster.nodes.find(({ id }) => `${id}` === owners[0]?.node_id);
  });
}
