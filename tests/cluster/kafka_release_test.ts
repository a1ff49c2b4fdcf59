// The partitions of a Kafka topic are read by all nodes, go on elsewhere when one is killed, and return.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { Producer } from "@platformatic/kafka";
import { PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { createTopic, type TestTopic } from "../support/shared_servers.ts";
import { until } from "../support/until.ts";

const [PARTITIONS, PER_ROUND] = [12, 100];

const manifest = ({ broker, name }: TestTopic, url: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: topic }
spec:
  source: { kafka: { brokers: ["${broker}"], topic: ${name} } }
  sink: { http: { url: "${url}", batch: json } }
`;

type Message = { readonly partition: number; readonly n: number };

/** The messages of each partition, in the order of their first arrival. */
class Receiver {
  readonly #seen = Array.from({ length: PARTITIONS }, () => new Set<number>());
  readonly #server = Deno.serve({ port: 0, onListen: () => {} }, async (request) => {
    const messages: Message[] = await request.json();
    for (const { partition, n } of messages) this.#seen[partition]?.add(n);
    return new Response();
  });

  get url(): string {
    return `http://127.0.0.1:${this.#server.addr.port}/`;
  }

  get count(): number {
    return this.#seen.reduce((sum, { size }) => sum + size, 0);
  }

  get partitions(): number[][] {
    return this.#seen.map((numbers) => [...numbers]);
  }

  close(): Promise<void> {
    return this.#server.shutdown();
  }
}

/** Number of partitions that each node owns. */
async function sharesOf(cluster: TestCluster): Promise<number[]> {
  const { client } = cluster.node(1);
  const { owners } = await client.call(PROTOS.checkpoint.GetSourceOffset, {
    source_id: "topic/source",
  });
  const ids = Object.values(owners).map(({ node_id }) => Number(node_id));
  return cluster.nodes.map(({ id }) => ids.filter((owner) => owner === id).length);
}

/** A node that seems to be away on a busy machine gets its share later. */
async function evenShares(cluster: TestCluster): Promise<void> {
  await until("every node has a third of the partitions", async () => {
    return (await sharesOf(cluster)).every((share) => share === 4) || undefined;
  }, { everyMs: 500 });
}

async function run(folder: string): Promise<void> {
  await using topic = await createTopic(PARTITIONS);
  const producer = new Producer({ clientId: "test", bootstrapBrokers: [topic.broker] });
  let last = 0;
  const produce = async () => {
    const numbers = Array.from({ length: PER_ROUND }, () => ++last);
    await producer.send({
      messages: numbers.flatMap((n) =>
        Array.from({ length: PARTITIONS }, (_, partition) => {
          return {
            topic: topic.name,
            partition,
            value: Buffer.from(JSON.stringify({ partition, n })),
          };
        })
      ),
    });
  };
  const receiver = new Receiver();
  const allReceived = () =>
    until("all messages", () => receiver.count === last * PARTITIONS || undefined, {
      progress: () => receiver.count,
    });
  await withCluster({}, async (cluster) => {
    await produce();
    const path = join(folder, "topic.yaml");
    await Deno.writeTextFile(path, manifest(topic, receiver.url));
    const args = ["apply", "-f", path, "--server", cluster.node(1).addresses.grpc];
    await until("the pipeline is applied", async () => {
      return (await runProgram(args)).code === 0 || undefined;
    });
    await allReceived();
    await evenShares(cluster);

    await produce();
    await cluster.node(2).process.stop("SIGKILL");
    await produce();
    await allReceived();

    await cluster.node(2).restart();
    await evenShares(cluster);
    await produce();
    await allReceived();
    const inOrder = Array.from({ length: last }, (_, i) => i + 1);
    await until("no lag in any partition", async () => {
      const { stdout } = await runProgram(["describe", "pipeline", "topic", ...args.slice(-2)]);
      const withoutLag = new RegExp(`^source +(\\d+) +${topic.name}/\\1 +0$`, "gm");
      return stdout.match(withoutLag)?.length === PARTITIONS || undefined;
    });
    assert.deepEqual(receiver.partitions, Array(PARTITIONS).fill(inOrder));
  });
  await producer.close();
  await receiver.close();
}

Deno.test("three nodes share a Kafka topic, and two go on with it", () => withTempDir(run));
