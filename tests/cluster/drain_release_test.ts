// Services that drain, or cancel their drain, while leaders crash.

import assert from "node:assert/strict";
import { type ClientDuplexStream, status as Code } from "@grpc/grpc-js";
import type { HeartbeatRequest } from "../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { HeartbeatResponse__Output } from "../../proto/gen/conveyor_etl/registry/HeartbeatResponse.ts";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { GrpcClient, type StreamReader } from "../support/grpc_client.ts";
import { registerRequest } from "../support/requests.ts";
import { sleep, until } from "../support/until.ts";

const { Deregister, GetServiceEndpoints, Heartbeat, ListServices, Register } = PROTOS.registry;

/** Longer than the test. */
const LONG = { seconds: 600, nanos: 0 };

type Stream = StreamReader<
  HeartbeatResponse__Output,
  ClientDuplexStream<HeartbeatRequest, HeartbeatResponse__Output>
>;

/** A service that sends heartbeats to one node. Its stream survives a change of the leader. */
class Service {
  readonly #client: GrpcClient;
  #stream: Stream;
  #answers = 0;
  streamCount = 1;
  #registrationId = "";

  constructor(readonly id: string, readonly node: ClusterNode) {
    this.#client = new GrpcClient(node.addresses.grpc);
    this.#stream = this.#client.bidi(Heartbeat);
  }

  close(): void {
    this.#stream.stream.cancel();
    this.#client.close();
  }

  async register(): Promise<void> {
    const request = { ...registerRequest(this.id), heartbeat_interval: LONG };
    this.#registrationId = await until(`${this.id} is registered`, async () => {
      const answer = await this.node.client.tryCall(Register, request);
      return answer.type === "done" ? answer.value.registration_id : undefined;
    });
  }

  async drain(): Promise<void> {
    await until(`${this.id} drains`, async () => {
      const request = { service_id: this.id, graceful: true, drain_timeout: LONG };
      const { type } = await this.node.client.tryCall(Deregister, request);
      return type === "done" ? true : undefined;
    });
  }

  reopen(): void {
    this.#stream.stream.cancel();
    this.#stream = this.#client.bidi(Heartbeat);
    this.#answers = 0;
    this.streamCount++;
  }

  /** Sends a heartbeat. Returns the commands of the response, or "unknown" if it is not acknowledged. */
  async sendHeartbeat(active_requests = 1): Promise<string> {
    for (;;) {
      const heartbeat = { service_id: this.id, registration_id: this.#registrationId };
      this.#stream.stream.write({ ...heartbeat, load: { active_requests } });
      try {
        const answer = (await this.#stream.first(++this.#answers)).at(-1)!;
        if (!answer.acknowledged) return "unknown";
        return answer.commands.map(({ command }) => command).join(" ");
      } catch {
        await this.#checkEnd();
      }
    }
  }

  /** A node ends the stream if the cluster has no leader for a long time. */
  async #checkEnd(): Promise<void> {
    const { code, details } = await this.#stream.ended;
    assert.equal(code, Code.UNAVAILABLE, details);
    assert.match(details, /the cluster has had no leader|has not responded/);
    this.reopen();
  }
}

async function withService(
  cluster: TestCluster,
  id: string,
  body: (service: Service) => Promise<void>,
): Promise<void> {
  const service = new Service(id, await cluster.follower());
  try {
    await service.register();
    await body(service);
  } finally {
    service.close();
  }
}

/**
 * Kills the leader after it was replaced. The heartbeat of `service` meanwhile still goes to the old
 * leader when the new one takes over.
 */
async function killLeader(
  cluster: TestCluster,
  service: Service,
): Promise<{ oldLeader: ClusterNode; commands: string }> {
  const leader = await leaderOtherThan(cluster, service.node);
  leader.pause();
  const commands = await service.sendHeartbeat();
  await leader.kill();
  return { oldLeader: leader, commands };
}

/** Waits for another leader if `node` leads. */
async function leaderOtherThan(cluster: TestCluster, node: ClusterNode): Promise<ClusterNode> {
  const leader = await cluster.leader();
  if (leader !== node) return leader;
  node.pause();
  try {
    return await cluster.leader(cluster.others(node));
  } finally {
    node.resume();
  }
}

function counts(node: ClusterNode): Promise<{ listed: number; endpoints: number }> {
  return until("the node lists its services", async () => {
    const [all, healthy] = await Promise.all([
      node.client.tryCall(ListServices, { include_unhealthy: true }),
      node.client.tryCall(GetServiceEndpoints, { service_name: "orders-transform" }),
    ]);
    if (all.type !== "done" || healthy.type !== "done") return undefined;
    return { listed: all.value.services.length, endpoints: healthy.value.endpoints.length };
  });
}

Deno.test("a drain continues under the next leader and ends when the service is idle", () =>
  withCluster({}, (cluster) =>
    withService(cluster, "leaves", async (service) => {
      const { node } = service;
      assert.equal(await service.sendHeartbeat(0), "");
      await service.drain();
      assert.equal(await service.sendHeartbeat(1), "drain");
      assert.equal((await killLeader(cluster, service)).commands, "drain");
      assert.deepEqual(await counts(node), { listed: 1, endpoints: 0 });
      await until("the service is removed", async () => {
        const commands = await service.sendHeartbeat(0);
        if (commands === "unknown") return true;
        assert.equal(commands, "drain");
        await sleep(50);
        return undefined;
      });
      assert.deepEqual(await counts(node), { listed: 0, endpoints: 0 });
    })));

Deno.test("a service that registers again during its drain gets a resume command, also from the next leader", () =>
  withCluster({}, (cluster) =>
    withService(cluster, "stays", async (service) => {
      await service.drain();
      assert.equal(await service.sendHeartbeat(), "drain");
      await service.register();
      const { oldLeader, commands } = await killLeader(cluster, service);
      assert.equal(commands, "resume");
      const { streamCount } = service;
      const next = await service.sendHeartbeat();
      assert.equal(next, service.streamCount === streamCount ? "" : "resume", "once per stream");
      await oldLeader.restart();
      service.reopen();
      assert.equal(await service.sendHeartbeat(), "resume", "repeated on a new stream");
      assert.deepEqual(await counts(service.node), { listed: 1, endpoints: 1 });
    })));
