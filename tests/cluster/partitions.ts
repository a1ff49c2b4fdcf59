// Tests of clusters whose links can be cut. Clients can always reach every node.

import assert from "node:assert/strict";
import {
  type ClusterNode,
  type ClusterOptions,
  type TestCluster,
  withCluster,
} from "../support/cluster.ts";
import { type NetLab, withNetLab } from "../support/network/net_lab.ts";
import { type Load, withLoad } from "./load/load.ts";

/** Registers a test of a cluster in a network lab. */
export function testNetwork(
  name: string,
  body: (cluster: TestCluster, lab: NetLab) => Promise<void>,
  { size = 3, env = {} }: Pick<ClusterOptions, "size" | "env"> = {},
): void {
  Deno.test(
    name,
    () =>
      withNetLab(
        size,
        (lab) => withCluster({ addresses: lab.addresses, env }, (cluster) => body(cluster, lab)),
      ),
  );
}

/** Registers a test of a cluster in a network lab under load. */
export function testUnderLoad(
  name: string,
  body: (load: Load, cluster: TestCluster, lab: NetLab) => Promise<void>,
  options: Pick<ClusterOptions, "size" | "env"> = {},
): void {
  testNetwork(
    name,
    (cluster, lab) => withLoad(cluster, (load) => body(load, cluster, lab)),
    options,
  );
}

export function idsOf(nodes: readonly ClusterNode[]): number[] {
  return nodes.map(({ id }) => id);
}

/** Waits until the other nodes have a leader. */
export async function newLeader(cluster: TestCluster, old: ClusterNode): Promise<ClusterNode> {
  const next = await cluster.leader(cluster.others(old));
  assert.notEqual(next.id, old.id);
  return next;
}
