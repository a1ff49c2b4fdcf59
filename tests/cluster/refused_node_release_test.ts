// Nodes that do not belong to the cluster stop with exit code 1 and an error that says what to do.

import assert from "node:assert/strict";
import {
  ClusterNode,
  PROTOS,
  type TestCluster,
  withCluster,
  withNodes,
} from "../support/cluster.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { copyDir } from "../support/storage/data_dirs.ts";
import { registerRequest } from "../support/requests.ts";

const { Register, ListServices } = PROTOS.registry;

/** Checks that the node stops with an error that matches all patterns. */
async function assertRefused(node: ClusterNode, ...patterns: readonly RegExp[]): Promise<void> {
  const { code, log } = await node.waitForExit();
  // The other parts of the node can still log that they have started.
  const message = log.findLast(({ level }) => level === "error")?.message ?? "";
  assert.equal(code, 1, node.process.describe());
  for (const pattern of patterns) assert.match(message, pattern);
}

async function assertWrites(cluster: TestCluster, id: string): Promise<void> {
  for (const { client } of cluster.nodes) await client.call(Register, registerRequest(id));
}

/** Creates a node like `node` with an empty data directory and other options. */
function createVariant(
  cluster: TestCluster,
  node: ClusterNode,
  change: { readonly id?: number; readonly raft?: string; readonly peers?: readonly string[] },
): ClusterNode {
  const addresses = { grpc: freeAddress(), raft: change.raft ?? node.addresses.raft };
  const dir = `${cluster.dir}/variant`;
  return new ClusterNode(
    change.id ?? node.id,
    addresses,
    dir,
    change.peers ?? node.peers,
    node.env,
  );
}

/** Starts two nodes of three, runs `body`, and then completes the cluster. */
async function withTwoWaiting(
  body: (cluster: TestCluster, third: ClusterNode) => Promise<void>,
): Promise<void> {
  await withNodes({}, async (cluster) => {
    const [one, two, three] = cluster.nodes;
    one!.spawn();
    two!.spawn();
    await one!.process.event(/^found 2 of 3 members/);
    await two!.process.event(/^found 2 of 3 members/);
    await body(cluster, three!);

    await three!.start();
    await Promise.all([one!.waitUntilServing(), two!.waitUntilServing()]);
    await assertWrites(cluster, "a");
  });
}

Deno.test("a node with the id of another one is refused while a cluster forms", () =>
  withTwoWaiting(async (cluster, third) => {
    const duplicate = createVariant(cluster, third, { id: 2 });
    duplicate.spawn();
    await assertRefused(duplicate, /duplicate node id 2/, /--node-id/);
    await duplicate.dispose();
  }));

Deno.test("a node with other peers is refused while a cluster forms", () =>
  withTwoWaiting(async (cluster, third) => {
    const misconfigured = createVariant(cluster, third, {
      peers: [third.peers[0]!, freeAddress()],
    });
    misconfigured.spawn();
    await assertRefused(misconfigured, /--peers/, new RegExp(third.peers[1]!));
    await misconfigured.dispose();
  }));

Deno.test("a node that is not in --peers of the others is refused while a cluster forms", () =>
  withTwoWaiting(async (cluster, third) => {
    const unknown = createVariant(cluster, third, { raft: freeAddress() });
    unknown.spawn();
    await assertRefused(unknown, /--raft-addr/, /--peers/);
    await unknown.dispose();
  }));

Deno.test("a node without its data directory is refused until the directory is restored", () =>
  withCluster({}, async (cluster) => {
    await assertWrites(cluster, "a");
    const [one, two, three] = cluster.nodes;
    await three!.kill();
    await Deno.rename(three!.dataDir, `${cluster.dir}/kept`);
    three!.spawn();
    await assertRefused(three!, /node 3 belongs to cluster [0-9a-f]+/, /restore that directory/);
    await one!.client.call(Register, registerRequest("b"));
    await two!.client.call(Register, registerRequest("b"));

    await Deno.remove(three!.dataDir, { recursive: true });
    await Deno.rename(`${cluster.dir}/kept`, three!.dataDir);
    await three!.restart();
    const { services } = await three!.client.call(ListServices, {});
    assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a", "b"]);
  }));

Deno.test("a node with an older copy of its data directory is refused", () =>
  withCluster({}, async (cluster) => {
    await assertWrites(cluster, "a");
    const follower = await cluster.follower();
    await follower.stop();
    const copy = `${cluster.dir}/copy`;
    await copyDir(follower.dataDir, copy);
    await follower.restart();
    await assertWrites(cluster, "b");
    await follower.stop();
    await Deno.remove(follower.dataDir, { recursive: true });
    await Deno.rename(copy, follower.dataDir);
    follower.spawn({ peers: null });
    await assertRefused(follower, /has acknowledged log entries up to/, /run "cluster remove/);
  }));

Deno.test("a cluster refuses new nodes with known and unknown ids", () =>
  withCluster({}, async (cluster) => {
    const [one] = cluster.nodes;
    const peers = cluster.nodes.map(({ addresses }) => addresses.raft);
    const duplicate = createVariant(cluster, one!, { id: 2, raft: freeAddress(), peers });
    duplicate.spawn();
    // The message depends on the node that refuses first.
    await assertRefused(duplicate, /node (id )?2\b/, /--node-id/);
    await duplicate.dispose();
    await Deno.remove(duplicate.dataDir, { recursive: true });
    const fourth = createVariant(cluster, one!, { id: 4, raft: freeAddress(), peers });
    fourth.spawn();
    await assertRefused(fourth, /no member 4/, /--node-id and --peers/);
    await fourth.dispose();
    await assertWrites(cluster, "a");
  }));

Deno.test("a lost data directory does not lead to a majority without the acknowledged writes", () =>
  withCluster({}, async (cluster) => {
    await assertWrites(cluster, "a");
    const [one, two, three] = cluster.nodes;
    await Promise.all([two!.kill(), three!.kill()]);
    await Deno.remove(three!.dataDir, { recursive: true });
    // As the old node 3 it would form a majority with node 2, which may lack acknowledged writes.
    three!.spawn();
    await assertRefused(three!, /restore that directory/);
    const { type } = await one!.client.tryCall(Register, registerRequest("b"));
    assert.notEqual(type, "done");
    await two!.restart();
    await one!.client.call(Register, registerRequest("b"));
    const { services } = await two!.client.call(ListServices, {});
    assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a", "b"]);
  }));

Deno.test("a member with another --raft-addr is refused with its old address in the error", () =>
  withCluster({}, async (cluster) => {
    const [one] = cluster.nodes;
    await one!.stop();
    one!.spawn({ peers: null, flags: ["--raft-addr", freeAddress()] });
    await assertRefused(one!, /--raft-addr/, new RegExp(one!.addresses.raft));
    await one!.restart();
    await assertWrites(cluster, "a");
  }));
