// Nodes that know only addresses form a cluster.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, type TestCluster, withNodes } from "../support/cluster.ts";
import { registerRequest } from "../support/requests.ts";
import { retry, sleep } from "../support/until.ts";
import { cli } from "./webhooks.ts";

const { Register, ListServices } = PROTOS.registry;

/** Writes through every node and reads the result from every node. */
async function assertAvailable(nodes: readonly ClusterNode[], prefix: string): Promise<void> {
  for (const { id, client } of nodes) {
    await client.call(Register, registerRequest(`${prefix}-${id}`));
  }
  for (const { client } of nodes) {
    const { services } = await client.call(ListServices, {});
    const ids = new Set(services.map(({ identity }) => identity?.service_id));
    for (const { id } of nodes) assert.ok(ids.has(`${prefix}-${id}`));
  }
}

function progress(node: ClusterNode): string[] {
  return node.process.log.map(({ message }) => message).filter((text) => /^found /.test(text));
}

async function formInOrder(cluster: TestCluster, order: readonly number[]): Promise<void> {
  const nodes = order.map((id) => cluster.node(id));
  const size = nodes.length;
  for (const [at, node] of nodes.entries()) {
    node.spawn();
    if (at === size - 1) break;
    const missingPeers = nodes.slice(at + 1).map(({ addresses }) => addresses.raft);
    for (const waiting of nodes.slice(0, at + 1)) {
      const { message } = await waiting.process.event(
        new RegExp(`^found ${at + 1} of ${size} members, waiting for `),
      );
      for (const address of missingPeers) assert.ok(message.includes(address), message);
    }
  }
  await Promise.all(nodes.map((node) => node.waitUntilServing()));
}

Deno.test("three nodes form a cluster in any order and log the missing peers", () =>
  withNodes({}, async (cluster) => {
    await formInOrder(cluster, [3, 1, 2]);
    await assertAvailable(cluster.nodes, "a");
  }));

Deno.test("a cluster of five nodes tolerates two failures", () =>
  withNodes({ size: 5 }, async (cluster) => {
    await formInOrder(cluster, [2, 5, 1, 4, 3]);
    await assertAvailable(cluster.nodes, "a");
    const [one, two, ...rest] = cluster.nodes;
    await Promise.all([one!.kill(), two!.kill()]);
    await cluster.leader(rest);
    await assertAvailable(rest, "b");
  }));

Deno.test("nodes that listen on all interfaces use their advertised names, also after a restart", () =>
  withNodes({}, async (cluster) => {
    const { nodes } = cluster;
    const portOf = ({ addresses }: ClusterNode) => addresses.raft.split(":").at(-1);
    const nameOf = (node: ClusterNode) => `localhost:${portOf(node)}`;
    const flags = (node: ClusterNode) => [
      ...["--raft-addr", `0.0.0.0:${portOf(node)}`, "--raft-advertise-addr", nameOf(node)],
      "--insecure",
    ];
    const peers = nodes.map(nameOf);
    await Promise.all(nodes.map((node) => node.start({ peers, flags: flags(node) })));
    await assertAvailable(nodes, "a");
    const [first] = nodes;
    await first!.kill();
    await first!.start({ peers: null, flags: flags(first!) });
    await assertAvailable(nodes, "b");
    const { nodes: members } = await first!.client.call(PROTOS.admin.GetClusterStatus, {});
    assert.deepEqual(members.map(({ address }) => address), peers);
  }));

Deno.test("nodes that wait for peers do not flood the log", () =>
  withNodes({}, async (cluster) => {
    const [one, two] = cluster.nodes;
    one!.spawn();
    two!.spawn();
    await one!.process.event(/^found 2 of 3 members/);
    await two!.process.event(/^found 2 of 3 members/);
    await sleep(2_000);
    for (const node of [one!, two!]) {
      assert.ok(progress(node).length <= 3, progress(node).join("\n"));
    }
  }));

Deno.test("a node that is stopped while it waits for its peers continues after a restart", () =>
  withNodes({}, async (cluster) => {
    const [one, two, three] = cluster.nodes;
    one!.spawn();
    await one!.process.event(/^found 1 of 3 members/);
    await one!.stop();
    two!.spawn();
    three!.spawn();
    await two!.process.event(/^found 2 of 3 members/);
    await two!.kill();
    await Promise.all([one!.start(), two!.start(), three!.waitUntilServing()]);
    await assertAvailable(cluster.nodes, "a");
  }));

Deno.test("nodes restart without --peers", () =>
  withNodes({}, async (cluster) => {
    await cluster.start();
    await assertAvailable(cluster.nodes, "a");
    const [one, ...rest] = cluster.nodes;
    await one!.stop();
    await assertAvailable(rest, "b");
    await one!.restart();
    await assertAvailable(cluster.nodes, "c");
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    await Promise.all(cluster.nodes.map((node) => node.restart()));
    const { services } = await one!.client.call(ListServices, {});
    assert.equal(services.length, 8);
    await assertAvailable(cluster.nodes, "d");
  }));

Deno.test("a single node ignores a later --peers and logs it", () =>
  withNodes({ size: 2 }, async (cluster) => {
    const [one] = cluster.nodes;
    await one!.start({ peers: null });
    await one!.stop();
    await one!.start();
    await one!.process.event(/^--peers is ignored/);
    await assertAvailable([one!], "a");
  }));

Deno.test("status names the members for which the first node waits", () =>
  withNodes({ size: 2 }, async (cluster) => {
    cluster.node(1).spawn();
    await retry("status names the member", async () => {
      const { code, stderr } = await cli(cluster.node(1), "status");
      assert.equal(code, 1);
      assert.ok(stderr.includes(`waiting for ${cluster.node(2).addresses.raft}`), stderr);
    });
    await cluster.node(2).start();
    await cluster.node(1).waitUntilServing();
  }));
