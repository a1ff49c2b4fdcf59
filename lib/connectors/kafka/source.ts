import type { Consumer } from "@platformatic/kafka";
import * as z from "zod";
import { isMap } from "../../steps/options/schema.ts";
import { source } from "../../steps/define_step.ts";
import { callBrokers, clientOptions, closeClient, findTopic, loadKafka } from "./client.ts";
import { GroupInUseError, unavailable } from "./errors.ts";
import { MessageContents } from "./message_contents.ts";
import { EMPTY_PARTS, TOMBSTONE_AS_OBJECT } from "../../steps/tombstone.ts";
import { EXACT_HEADERS } from "./message_parts.ts";
import { inspectConnections } from "./inspect.ts";
import { checkConnection, CONNECTION, SECRETS, TOPIC } from "./options.ts";
import { PartitionReader } from "./partition_reader.ts";
import { withoutNext } from "./position.ts";
import { blockOf, firstNumbers, locate } from "./topics.ts";
import { READING, REGISTRY_META } from "./registry/options.ts";
import {
  type PartitionRead,
  PermanentError,
  type SourceContext,
  type SourceStep,
} from "../../steps/step.ts";
import { KAFKA_LIMITS } from "./limits.ts";

const OPTIONS = z.strictObject({
  ...CONNECTION,
  topic: CONNECTION.topic.optional().meta({ description: "Name of the topic" }),
  topics: z.array(TOPIC).min(1).optional().meta({
    description: "Names of several topics, in place of `topic`",
  }),
  since: z.union([z.iso.datetime({ offset: true }), z.literal("latest")], {
    error: "must be latest, or a time such as 2026-12-17T10:00:00Z",
  }).optional().meta({
    description: "Time of the first message to read, or `latest`; the oldest one by default",
  }),
  group: z.string().min(1).optional().meta({
    description: "Consumer group to which the offsets are reported, for Kafka's tools",
  }),
  registry: READING.optional().meta(REGISTRY_META),
  unwrap: z.enum(["debezium"]).optional().meta({
    description: "Reads Debezium's events as [changes](../kafka.md#debezium)",
  }),
}).refine(({ topic, topics }) => topic !== undefined || topics !== undefined, {
  path: ["topic"],
  error: "is missing; name a topic, or several in topics",
  when: isMap,
}).refine(({ topic, topics }) => topic === undefined || topics === undefined, {
  error: "needs either topic or topics",
  when: isMap,
}).refine(({ topics = [] }) => new Set(topics.map(blockOf)).size === new Set(topics).size, {
  path: ["topics"],
  error: "has two names that get the same partition numbers; divide them among two pipelines",
});

type Options = z.output<typeof OPTIONS>;

export const KAFKA_SOURCE = source({
  name: "kafka",
  summary: "Reads the messages of Kafka topics",
  details:
    `Partitions are [spread over the nodes](../growing.md#how-work-is-shared). Partitions that are added later are read from their beginning. Message n of a partition has the
sequence number n + 1.

The value becomes the payload, the key the key, headers metadata, and the timestamp the event time. Messages
of aborted transactions are left out. A [compressed value](../queues.md#compressed-messages) is unpacked.

The cluster stores the offsets, and \`describe\` shows the lag. With \`group\`, \`kafka-consumer-groups.sh\` shows it too, but the source neither joins that group nor reads its offsets.

With \`topics\`, \`record.type\` is the name of the topic, and \`record.partition % ${KAFKA_LIMITS.partitions}u\` its partition. Topics keep
their offsets when the list changes, or when \`topic\` becomes a list.

If retention deletes unread messages, a
[notice](../troubleshooting.md#input-that-has-vanished) counts them. If the topic is created again, the source waits until you delete its offsets.

A tombstone has an empty payload; \`filter: size(record.payload) > 0\` leaves it out. In JSON lines it becomes
an empty line, with a warning; in CSV and Parquet it is a dead letter. To keep its key, use
\`set: { ".": '${TOMBSTONE_AS_OBJECT}' }\`.

The metadata have the last value of each header as a string. If a header is binary, null or repeated, the entry
\`${EXACT_HEADERS}\` lists all of them in base64. \`${EMPTY_PARTS}\` names a key or value that
is empty instead of null.`,
  example: `kafka:
  brokers: [kafka-1:9092, kafka-2:9092]
  topic: orders`,
  secrets: SECRETS,
  options: OPTIONS,
  check: checkConnection,
  input: () => "stable",
  exactlyOnce: {
    rewind: ({ position }, sequence) => ({ sequence, position: withoutNext(position) }),
  },
  inspect: (...args) => inspectConnections(...args),
  create: (options, context) => new KafkaSource(options, context),
});

class KafkaSource implements SourceStep {
  constructor(private readonly options: Options, private readonly context: SourceContext) {}

  partitions(signal: AbortSignal): Promise<readonly number[]> {
    const { options, context } = this;
    return this.#withConsumer(async (consumer) => {
      const numbers: number[] = [];
      for (const [topic, first] of this.#firstNumbers()) {
        const find = () => findTopic(consumer, topic, true);
        const { partitions } = await callBrokers(options, context, signal, find).catch((error) => {
          throw unavailable(error, { ...options, topic });
        });
        if (options.topics && partitions.length > KAFKA_LIMITS.partitions) {
          throw new PermanentError(
            `${topic} has ${partitions.length} partitions; the limit in topics is ` +
              `${KAFKA_LIMITS.partitions}: read it with topic`,
          );
        }
        numbers.push(...partitions.map((_, i) => first + i));
      }
      return numbers;
    });
  }

  async run({ partition: number, from, push, signal, progress }: PartitionRead): Promise<void> {
    const { options, context } = this;
    const found = options.topic === undefined
      ? locate(this.#firstNumbers(), number)
      : { topic: options.topic, partition: number };
    // After `offsets delete`, the topic can have other numbers.
    if (found === undefined) return;
    const { topic, partition } = found;
    const { group, since: text } = options;
    const since = text === undefined || text === "latest" ? text : Date.parse(text);
    const [connection, recordType] = [{ ...options, topic }, options.topics && topic];
    const contents = (options.registry ?? options.unwrap) &&
      new MessageContents(options, topic, context);
    await this.#withConsumer((consumer) => {
      consumer.topics.track(topic);
      const reader = new PartitionReader({
        ...{ connection, partition, number, since, group, recordType, contents },
        ...{ consumer, context, progress, signal },
      });
      return reader.run(from, push).catch((error: unknown) => {
        throw unavailable(error, connection);
      });
    });
  }

  #firstNumbers(): ReadonlyMap<string, number> {
    const { options: { topic, topics = [] }, context } = this;
    if (topic !== undefined) return new Map([[topic, 0]]);
    return firstNumbers(topics, context.positions?.() ?? new Map());
  }

  /** A client of its own, since a broker answers the requests of a connection one after another. */
  async #withConsumer<T>(task: (consumer: Consumer) => Promise<T>): Promise<T> {
    const { Consumer } = await loadKafka();
    const consumer = new Consumer({
      ...clientOptions(this.options),
      groupId: this.options.group ?? "conveyor-etl-router",
      retries: 1,
      retryDelay: 250,
    });
    // It never joins the group, which the library would try after a refused commit.
    consumer.joinGroup =
      ((_: unknown, callback: (error: Error) => void) => callback(new GroupInUseError())) as never;
    try {
      return await task(consumer);
    } finally {
      await closeClient(consumer);
    }
  }
}
