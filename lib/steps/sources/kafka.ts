import type {
  ClusterTopicMetadata,
  Consumer,
  KafkaRecord,
  RecordsBatch,
} from "@platformatic/kafka";
import { z } from "zod";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { source } from "../define_step.ts";
import { clientOptions, loadKafka, unavailable } from "../kafka/client.ts";
import { CONNECTION, SECRETS } from "../kafka/options.ts";
import {
  type SourceRecord,
  type SourceStep,
  type StepContext,
  StepUnavailableError,
} from "../step.ts";
import { checkPosition } from "./check_position.ts";

/** Time that a broker waits for new messages. */
const MAX_WAIT_MS = 1_000;
/** Values of Kafka's protocol for the ends of a partition. */
const [EARLIEST, LATEST] = [-2n, -1n];
/** Attribute of a batch that marks the end of a transaction. */
const IS_CONTROL = 0b10_0000;
const READ_COMMITTED = 1;

const OPTIONS = z.strictObject({
  ...CONNECTION,
  since: z.iso.datetime({ offset: true, error: "must be a time such as 2026-12-17T10:00:00Z" })
    .optional().meta({
      description: "Time of the first message to read; the oldest one by default",
    }),
});

type Options = z.output<typeof OPTIONS>;

export const KAFKA_SOURCE = source({
  name: "kafka",
  summary: "Reads the messages of a Kafka topic",
  details:
    `Every partition of the topic is read by one node; they are spread over the nodes and move when
one is away. Partitions that are added later are read from their beginning. Message n of a partition has the
sequence number n + 1.

The value becomes the payload, the key the key, headers metadata, and the timestamp the event time. Messages
of aborted transactions are left out. The progress is kept by the pipeline, not in a consumer group.`,
  example: `kafka:
  brokers: [kafka-1:9092, kafka-2:9092]
  topic: orders`,
  secrets: SECRETS,
  options: OPTIONS,
  create: (options, context) => new KafkaSource(options, context),
});

class KafkaSource implements SourceStep {
  constructor(private readonly options: Options, private readonly context: StepContext) {}

  partitions(): Promise<readonly number[]> {
    return this.#withConsumer(async (consumer) => {
      const { partitions } = await this.#topic(consumer, true);
      return partitions.map((_, i) => i);
    });
  }

  run(...[partition, from, push, signal]: Parameters<SourceStep["run"]>): Promise<void> {
    const position = new TextEncoder().encode(this.options.topic);
    checkPosition(from, position, this.context);
    return this.#withConsumer(async (consumer) => {
      let offset = await this.#start(consumer, partition, from?.sequence);
      while (!signal.aborted) {
        const response = await this.#fetch(consumer, partition, offset);
        const records = recordsOf(response, offset, position);
        for (let at = 0; at < records.length; at += STEP_LIMITS.pushRecords) {
          await push(records.slice(at, at + STEP_LIMITS.pushRecords));
        }
        offset = endOf(response) ?? offset;
      }
    });
  }

  /** A client of its own, since a broker answers the requests of a connection one after another. */
  async #withConsumer<T>(task: (consumer: Consumer) => Promise<T>): Promise<T> {
    const { Consumer } = await loadKafka();
    // It never joins the group.
    const consumer = new Consumer({
      ...clientOptions(this.options),
      groupId: "conveyor-etl-router",
    });
    consumer.topics.track(this.options.topic);
    try {
      return await task(consumer);
    } catch (error) {
      throw unavailable(error);
    } finally {
      await consumer.close(true).catch(() => {});
    }
  }

  /** The offset to read first. */
  async #start(
    consumer: Consumer,
    partition: number,
    committed: bigint | undefined,
  ): Promise<bigint> {
    const { topic, since } = this.options;
    const offsetAt = async (timestamp: bigint) => {
      const partitions = { [topic]: [partition] };
      const offsets = await consumer.listOffsets({ topics: [topic], partitions, timestamp });
      return offsets.get(topic)?.[partition] ?? -1n;
    };
    const [earliest, latest] = [await offsetAt(EARLIEST), await offsetAt(LATEST)];
    if (committed === undefined) {
      const first = since === undefined ? earliest : await offsetAt(BigInt(Date.parse(since)));
      return first < 0n ? latest : first;
    }
    // Message n has the number n + 1, so the next one is n + 1.
    if (committed > latest) {
      throw new StepUnavailableError(
        `${topic}/${partition} was read up to offset ${committed}, but ends at ${latest}: the topic was ` +
          "created again; delete the source's offsets to read it from its beginning",
      );
    }
    if (committed >= earliest) return committed;
    this.context.logger.warn("kafka: messages were deleted before they were read", {
      topic,
      partition,
      messages: earliest - committed,
    });
    return earliest;
  }

  async #fetch(
    consumer: Consumer,
    partition: number,
    fetchOffset: bigint,
  ): Promise<readonly RecordsBatch[]> {
    const { id, partitions } = await this.#topic(consumer);
    const { responses } = await consumer.fetch({
      node: partitions[partition]?.leader ?? -1,
      topics: [{
        topicId: id,
        partitions: [{
          partition,
          fetchOffset,
          currentLeaderEpoch: -1,
          lastFetchedEpoch: -1,
          partitionMaxBytes: STEP_LIMITS.pushBytes,
        }],
      }],
      maxWaitTime: MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: STEP_LIMITS.pushBytes,
      isolationLevel: READ_COMMITTED,
    });
    return responses.flatMap((topic) => topic.partitions)
      .flatMap(({ partitionIndex, records }) => partitionIndex === partition ? records ?? [] : []);
  }

  /** From the client's cache unless `forceUpdate` is set. */
  async #topic(consumer: Consumer, forceUpdate = false): Promise<ClusterTopicMetadata> {
    const { topic } = this.options;
    const { topics } = await consumer.metadata({ topics: [topic], forceUpdate });
    const metadata = topics.get(topic);
    if (metadata === undefined) throw new StepUnavailableError(`Kafka: there is no topic ${topic}`);
    return metadata;
  }
}

/** The records of the messages from `start` on: a batch can begin before it. */
function recordsOf(
  batches: readonly RecordsBatch[],
  start: bigint,
  position: Uint8Array,
): SourceRecord[] {
  return batches.filter(({ attributes }) => (attributes & IS_CONTROL) === 0).flatMap((batch) =>
    batch.records.flatMap((message) => {
      const offset = batch.firstOffset + BigInt(message.offsetDelta);
      if (offset < start) return [];
      return [toRecord(message, offset, batch.firstTimestamp + message.timestampDelta, position)];
    })
  );
}

function toRecord(
  message: KafkaRecord,
  offset: bigint,
  timestamp: bigint,
  position: Uint8Array,
): SourceRecord {
  const metadata = message.headers.map((
    [name, value],
  ) => [String(name ?? ""), String(value ?? "")]);
  return {
    sequence: offset + 1n,
    position,
    payload: message.value ?? NO_BYTES,
    ...(message.key && { key: message.key }),
    ...(metadata.length > 0 && { metadata: new Map(metadata as [string, string][]) }),
    ...(timestamp >= 0n && { eventTimeMs: Number(timestamp) }),
  };
}

/** The offset behind the last batch, also if all its messages were left out. */
function endOf(batches: readonly RecordsBatch[]): bigint | undefined {
  const last = batches.at(-1);
  return last && last.firstOffset + BigInt(last.lastOffsetDelta) + 1n;
}
