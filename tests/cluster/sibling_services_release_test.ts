// Services that one process registers at the same address must not suspend each other.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";

const { Heartbeat, ListServices, Register } = PROTOS.registry;

type Ids = { readonly service_id: string; readonly registration_id: string };

async function register(client: GrpcClient, name: string): Promise<Ids> {
  const { registration_id } = await client.call(Register, {
    identity: { service_id: name, name, service_type: "SERVICE_TYPE_SINK" },
    endpoint: { host: "127.0.0.1", port: 7001 },
    heartbeat_interval: { seconds: 300 },
  });
  return { service_id: name, registration_id };
}

async function listHealthy(client: GrpcClient): Promise<string> {
  const { services } = await client.call(ListServices, {});
  return services.map(({ identity }) => identity?.name).join("");
}

async function reconnect(node: ClusterNode, services: readonly Ids[]): Promise<GrpcClient> {
  const client = new GrpcClient(node.addresses.grpc);
  for (const ids of services) assert.ok((await client.call(Heartbeat, ids)).acknowledged);
  return client;
}

Deno.test("the services of one connection do not suspend each other, on any node", () =>
  withCluster({}, async (cluster) => {
    const follower = await cluster.follower();
    using first = new GrpcClient(follower.addresses.grpc);
    const services = await Promise.all([..."abc"].map((name) => register(first, name)));
    services.push(await register(first, "d"));
    assert.equal(await listHealthy(first), "abcd");

    using second = await reconnect(await cluster.leader(), services);
    services.push(await register(second, "e"));
    assert.equal(await listHealthy(second), "abcde");

    await follower.kill();
    await follower.start();
    await cluster.leader();
    using third = await reconnect(follower, services);
    await register(third, "f");
    assert.equal(await listHealthy(third), "abcdef");

    using otherProcess = new GrpcClient(follower.addresses.grpc);
    await register(otherProcess, "g");
    await register(otherProcess, "h");
    assert.equal(await listHealthy(otherProcess), "gh");
  }));
