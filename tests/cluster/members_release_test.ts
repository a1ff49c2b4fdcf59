// Nodes that are added and removed under load.

import assert from "node:assert/strict";
import { freeAddress } from "../../scripts/ports.ts";
import { type ClusterNode, PROTOS, withNodes } from "../support/cluster.ts";
import { withNode } from "../support/nodes.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { until } from "../support/until.ts";
import { type Load, withLoad } from "./load/load.ts";
import { logMeasurement } from "./load/report.ts";

const { AddNode, DisablePipeline, RemoveNode, TransferLeadership } = PROTOS.admin;

/** Snapshots are taken, so that some nodes receive one instead of the whole log. */
const env = { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "300" };

/** Removes a node through itself or another one, and waits until its process has ended. */
async function remove(via: ClusterNode, node: ClusterNode): Promise<void> {
  await until(`node ${node.id} is removed`, async () => {
    const answer = await via.client.tryCall(RemoveNode, { node_id: node.id });
    assert.notEqual(answer.type, "rejected", JSON.stringify(answer));
    return answer.type === "done" && answer.value.success || undefined;
  });
  const { code, log } = await node.waitForExit();
  assert.equal(code, 0);
  assert.ok(log.some(({ message }) => /was removed from cluster/.test(message)));
}

function logSlowestWrite({ observations }: Load): void {
  const times = observations.responses.filter(({ isWrite }) => isWrite)
    .map(({ calledAt, returnedAt }) => returnedAt - calledAt);
  logMeasurement(`slowest write: ${Math.round(Math.max(...times))} ms`);
}

Deno.test("all nodes of a cluster are replaced, one after the other, under load", () =>
  withNodes({ size: 6, env }, async (cluster) => {
    const first = cluster.nodes.slice(0, 3);
    await Promise.all(first.map((node) => {
      const peers = first.filter((other) => other !== node).map(({ addresses }) => addresses.raft);
      return node.start({ peers });
    }));
    await withLoad(cluster, async (load) => {
      for (const node of first) {
        const next = cluster.node(node.id + 3);
        await cluster.join(next);
        await load.waitForWrites(50);
        await remove(node.id === 2 ? node : next, node);
        await load.waitForWrites(50);
      }
      logSlowestWrite(load);
    }, { workers: 16, watches: 4 });
    const status = await cluster.node(4).status();
    assert.deepEqual(status?.nodes.map(({ node_id }) => node_id), ["4", "5", "6"]);
  }));

Deno.test("a single node grows to three and shrinks again under load", () =>
  withNodes({ size: 3, env }, async (cluster) => {
    const [first, second, third] = cluster.nodes;
    await first!.start({ peers: [] });
    await withLoad(cluster, async (load) => {
      await cluster.join(second!);
      await cluster.join(third!);
      await third!.client.call(TransferLeadership, { node_id: 3 });
      await load.waitForWrites(50);
      await remove(third!, first!);
      await remove(third!, second!);
      await load.waitForWrites(50);
    });
  }));

Deno.test("a drain does not wait for a node that was added but has not started", () =>
  withNode(async (node) => {
    await createPipeline(node, { id: "p", edges: [["src", "sink"]], services: {} });
    await node.call(AddNode, { node_id: 2, raft_address: freeAddress() });
    const { error } = await node.call(DisablePipeline, { pipeline_id: "p", drain: true });
    assert.equal(error, "");
  }));
