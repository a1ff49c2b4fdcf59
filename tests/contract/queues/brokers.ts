// A work queue of each kind.

import { AckPolicy, RetentionPolicy } from "@nats-io/jetstream";
import { nanos } from "@nats-io/transport-node";
import { range } from "../../cluster/webhooks.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { type QueueType, TestRabbit } from "../../support/servers/rabbitmq.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { until } from "../../support/until.ts";

/** For a test that waits until a broker gives up on an ack. RabbitMQ gets twice as long, since nothing extends its wait. */
export const ACK_WAIT_MS = 3_000;

/** With the second, the server adds the header `x-routed-by` to each message, also to one that it returns. */
const RABBIT_SETTINGS = `max_message_size = 10000000
message_interceptors.incoming.set_header_routing_node.overwrite = true`;

export type WorkQueue = {
  /** The name of its pipeline. */
  readonly name: string;
  readonly source: object;
  /** Whether a node recognizes a message that is delivered again. */
  readonly hasIds: boolean;
  add(payloads: readonly string[]): Promise<unknown>;
  /** Counts the messages without an ack. RabbitMQ omits those that a consumer has. */
  countLeft(): Promise<number>;
};

export type Brokers = {
  readonly nats: TestNats;
  readonly redis: TestRedis;
  readonly rabbit: TestRabbit;
};

export async function startBrokers(stack: AsyncDisposableStack): Promise<Brokers> {
  const started = async <T extends AsyncDisposable>(it: Promise<T>) => stack.use(await it);
  const [nats, redis, rabbit] = await Promise.all([
    started(TestNats.start("max_payload: 16MB")),
    started(TestRedis.start({ appendonly: "yes" })),
    started(TestRabbit.start(RABBIT_SETTINGS)),
  ]);
  return { nats, redis, rabbit };
}

let groupCount = 0;

export async function createQueues(
  { nats, redis, rabbit }: Brokers,
  ackWaitMs = 60_000,
): Promise<WorkQueue[]> {
  const ofNats = async (retention: RetentionPolicy): Promise<WorkQueue> => {
    const stream = await nats.createStream({ retention });
    const config = { ack_policy: AckPolicy.Explicit, ack_wait: nanos(ackWaitMs) };
    await nats.manager.consumers.add(stream, { ...config, durable_name: "loader" });
    return {
      name: `nats-${retention}`,
      source: { nats: { url: nats.url, stream, consumer: "loader" } },
      hasIds: true,
      add: (payloads) => nats.add(stream, payloads),
      // After a kill, the stream can still have messages whose acks its consumer knows.
      async countLeft() {
        const { num_pending, num_ack_pending } = await nats.manager.consumers.info(
          stream,
          "loader",
        );
        return num_pending + num_ack_pending;
      },
    };
  };
  const ofRabbit = async (type: QueueType): Promise<WorkQueue> => {
    const queue = await rabbit.createQueue(type, { "x-consumer-timeout": 2 * ackWaitMs });
    return {
      name: `rabbitmq-${type}`,
      source: { rabbitmq: { url: rabbit.url, queue } },
      hasIds: false,
      add: (payloads) => rabbit.add(queue, payloads),
      countLeft: () => rabbit.count(queue),
    };
  };
  const stream = `jobs${++groupCount}`;
  const group = { group: "loader", claimAfter: `${ackWaitMs}ms`, delete: true };
  return [
    await ofNats(RetentionPolicy.Workqueue),
    await ofNats(RetentionPolicy.Interest),
    {
      name: "redis",
      source: { redis: { url: redis.url, stream, field: "data", ...group } },
      hasIds: true,
      add: (payloads) => redis.add(stream, payloads),
      countLeft: () => redis.run<number>("XLEN", stream),
    },
    await ofRabbit("classic"),
    await ofRabbit("quorum"),
  ];
}

/** Adds the records that `Receiver` counts. */
export async function addToAll(
  queues: readonly WorkQueue[],
  from: number,
  to: number,
): Promise<void> {
  for (let at = from; at <= to; at += 2_000) {
    const payloads = range(at, Math.min(to, at + 1_999)).map((n) => `{"n":${n}}`);
    await Promise.all(queues.map((it) => it.add(payloads)));
  }
}

export async function expectLeft(
  queues: readonly WorkQueue[],
  count: (it: WorkQueue) => number,
): Promise<void> {
  for (const queue of queues) {
    let left = NaN;
    const isExpected = async () => (left = await queue.countLeft()) === count(queue) || undefined;
    await until(`${count(queue)} messages in ${queue.name}`, isExpected, {
      state: () => `${left}`,
    });
  }
}

export function toManifest(
  queues: readonly Pick<WorkQueue, "name" | "source">[],
  specOf: (it: Pick<WorkQueue, "name">) => object,
): string {
  return queues.map((it) =>
    JSON.stringify({
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: it.name },
      spec: { source: it.source, ...specOf(it) },
    })
  ).join("\n---\n");
}
