// Health checks without a majority, and new addresses for all nodes.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { freeAddress } from "../../scripts/ports.ts";
import { ClusterNode, PROTOS, withCluster } from "../support/cluster.ts";
import { runProgram } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

const REGISTRY = "conveyor_etl.registry.ServiceRegistry";

async function isServing({ client }: ClusterNode, service: string): Promise<boolean> {
  const check = { ...PROTOS.registry.ListServices, path: "/grpc.health.v1.Health/Check" };
  const response = await client.call({
    ...check,
    requestSerialize: (name: string) => Buffer.from([0x0a, name.length, ...Buffer.from(name)]),
    responseDeserialize: (bytes: Buffer) => bytes,
  }, service);
  return response[1] === 1;
}

Deno.test("without a majority a node is alive, but its services are not serving", () =>
  withCluster({}, async (cluster) => {
    const last = await cluster.leader();
    await until("the registry serves", () => isServing(last, REGISTRY));
    for (const node of cluster.others(last)) await node.kill();
    await until("the registry does not serve", async () => !await isServing(last, REGISTRY));
    assert.ok(await isServing(last, ""));
    await cluster.others(last)[0]!.start();
    await until("the registry serves again", () => isServing(last, REGISTRY));
  }));

Deno.test("a cluster whose nodes all have new addresses is restored from one of them", () =>
  withCluster({}, async (cluster) => {
    const old = await cluster.leader();
    await old.client.call(PROTOS.registry.Register, registerRequest("a"));
    for (const node of cluster.nodes) await node.kill();
    old.spawn({ peers: null, flags: ["--raft-addr", freeAddress()] });
    const { log } = await old.waitForExit();
    assert.ok(log.some(({ message }) => message.includes("restore DATA_DIR --data-dir NEW_DIR")));

    const [one, two] = [1, 2].map((id) => {
      const addresses = { grpc: freeAddress(), raft: freeAddress() };
      return new ClusterNode(id, addresses, `${cluster.dir}/new-${id}`, [], cluster.env);
    }) as [ClusterNode, ClusterNode];
    try {
      const { code, stderr } = await runProgram([
        "restore",
        old.dataDir,
        "--data-dir",
        one.dataDir,
      ]);
      assert.equal(code, 0, stderr);
      await one.start({ peers: null });
      await one.client.call(PROTOS.admin.AddNode, { node_id: 2, raft_address: two.addresses.raft });
      await two.start({ peers: [one.addresses.raft] });
      const { services } = await two.client.call(PROTOS.registry.ListServices, {});
      assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a"]);
    } finally {
      await Promise.all([one.dispose(), two.dispose()]);
    }
  }));
