// The rows of "The replicated state" in docs/guarantees.md that need no backup; backup_long_test.ts has the others.

import assert from "node:assert/strict";
import { freeAddress } from "../../scripts/ports.ts";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { runProgram } from "../support/nodes.ts";
import { pushRecords } from "../support/push_source.ts";
import { registerRequest } from "../support/requests.ts";
import { retry, until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../support/user_services.ts";

const { Register, ListServices } = PROTOS.registry;
const { GetPipeline } = PROTOS.admin;
const { GetSourceOffset } = PROTOS.checkpoint;

/** A source that sends records 1, 2, … and a sink that is only sometimes there. */
class Flow {
  readonly received: number[] = [];
  #sink: UserService | undefined;

  private constructor(private readonly port: number) {}

  static async create(node: ClusterNode): Promise<Flow> {
    // The system could give a port of its own choice to a connection while the sink is away.
    const port = Number(freeAddress().split(":")[1]);
    const sink = await UserService.sink(() => Promise.reject(new Error("closed")), port);
    using client = new GrpcClient(node.addresses.grpc);
    await retry(
      "the pipeline is created",
      () => createPipeline(client, { id: "p", edges: [["src", "sink"]], services: { sink } }),
    );
    sink.crash();
    return new Flow(sink.port);
  }

  /** Records wait, because the sink is away. */
  async pushWaiting(node: ClusterNode, from: number, to: number): Promise<void> {
    this.closeSink();
    using client = new GrpcClient(node.addresses.grpc);
    const payloadOf = ({ sequence }: { readonly sequence: number }) => `${sequence}`;
    await retry("records are accepted", async () => {
      assert.ok(await pushRecords(client, "src", 0, [from, to], payloadOf, () => {}));
    });
  }

  async openSink(): Promise<void> {
    const add = (payloads: readonly string[]) => void this.received.push(...payloads.map(Number));
    this.#sink = await UserService.sink(collectPayloads(add), this.port);
  }

  closeSink(): void {
    this.#sink?.crash();
  }

  async waitForRecord(last: number): Promise<void> {
    await until(`record ${last} is delivered`, () => {
      return Promise.resolve(this.received.at(-1) === last || undefined);
    });
  }
}

async function servicesOn({ client }: ClusterNode): Promise<string[]> {
  const { services } = await client.call(ListServices, {});
  return services.map(({ identity }) => identity?.service_id ?? "");
}

async function loseNode(cluster: TestCluster, flow: Flow): Promise<void> {
  const [one, two] = [cluster.node(1), cluster.node(2)];
  await flow.pushWaiting(one, 1, 20);
  await one.kill();
  await cluster.leader(cluster.others(one));
  const write = () => two.client.call(Register, registerRequest("while one is down"));
  await retry("a service is registered", write);
  await flow.openSink();
  await one.restart();
  await flow.waitForRecord(20);
}

async function loseMajority(cluster: TestCluster, flow: Flow): Promise<void> {
  const [one, two, three] = [cluster.node(1), cluster.node(2), cluster.node(3)];
  await flow.pushWaiting(one, 21, 40);
  await Promise.all([two.kill(), three.kill()]);
  const written = await one.client.tryCall(Register, registerRequest("not written"));
  assert.notEqual(written.type, "done");
  await flow.openSink();
  await Promise.all([two.restart(), three.restart()]);
  await flow.waitForRecord(40);
  assert.ok((await servicesOn(three)).includes("while one is down"));
}

async function loseDisk(cluster: TestCluster, flow: Flow): Promise<void> {
  const [one, two, three] = [cluster.node(1), cluster.node(2), cluster.node(3)];
  await retry("offset 40 is committed", async () => {
    assert.equal((await two.client.call(GetSourceOffset, { source_id: "src" })).offsets[0], "40");
  });
  await flow.pushWaiting(one, 41, 60);
  await one.kill();
  await Deno.remove(one.dataDir, { recursive: true });
  await cluster.leader(cluster.others(one));
  await retry("node 1 is removed", async () => {
    const env = { CONVEYOR_SERVER: two.addresses.grpc };
    const { code, stderr } = await runProgram(["cluster", "remove", "1", "--force"], { env });
    assert.ok(code === 0 || /node 1 is not a member/.test(stderr), stderr);
  });
  assert.ok((await servicesOn(three)).includes("while one is down"));
  // The committed offset is 40, so the source sends the lost records again.
  await flow.pushWaiting(two, 41, 60);
  await flow.openSink();
  await flow.waitForRecord(60);
}

Deno.test(
  "the failure of one node, of most nodes and of one disk cost what the page says",
  () =>
    withCluster({}, async (cluster) => {
      const flow = await Flow.create(cluster.node(1));
      try {
        await loseNode(cluster, flow);
        await loseMajority(cluster, flow);
        await loseDisk(cluster, flow);
        const inOrder = Array.from({ length: 60 }, (_, i) => i + 1);
        assert.deepEqual([...new Set(flow.received)], inOrder);
        await until("the ledger counts what the lost node had delivered", async () => {
          const { status } = await cluster.node(2).client.call(GetPipeline, { pipeline_id: "p" });
          return status?.ledger?.accepted === "60" && status.ledger.delivered === "60" || undefined;
        });
      } finally {
        flow.closeSink();
      }
    }),
);
