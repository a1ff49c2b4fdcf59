/** A producer whose messages are encoded record batches, at most one per partition, of one topic. */
import type { Buffer } from "node:buffer";
import type * as Kafka from "@platformatic/kafka";

type Batch = { readonly topic: string; readonly partition: number; readonly value: Buffer };
type ProduceApi = { readonly parseResponse: Kafka.ResponseParser<unknown> };

const PRODUCE = 0;
/** From this version on, lengths are varints and structures end with tagged fields. */
const FIRST_FLEXIBLE_VERSION = 9;

export async function createBatchProducer(
  kafka: typeof Kafka,
  options: ConstructorParameters<typeof Kafka.Producer>[0],
): Promise<Kafka.Producer> {
  const codecs = await import("@platformatic/kafka/apis");
  const producer = new kafka.Producer(options) as Kafka.Producer;
  const getApi = producer[kafka.kGetApi].bind(producer);
  producer[kafka.kGetApi] = (name, callback) =>
    getApi(name, (error, api) => {
      const isReplaced = name === "Produce" && !error && api !== undefined;
      callback(error, (isReplaced ? produceApi(kafka, codecs, api.version) : api) as never);
    });
  return producer;
}

function produceApi(kafka: typeof Kafka, codecs: object, version: number): unknown {
  const { parseResponse } = Reflect.get(codecs, `produceV${version}`) as ProduceApi;
  const isFlexible = version >= FIRST_FLEXIBLE_VERSION;
  const createRequest = (acks: number, timeoutMs: number, batches: Batch[]): Kafka.Writer => {
    const writeBatch = (writer: Kafka.Writer, { partition, value }: Batch): void =>
      void writer.appendInt32(partition).appendBytes(value, isFlexible);
    const writeTopic = (writer: Kafka.Writer, topic: string): void =>
      void writer.appendString(topic, isFlexible)
        .appendArray(batches, writeBatch, isFlexible, isFlexible);
    const writer = kafka.Writer.create().appendString(null, isFlexible).appendInt16(acks)
      .appendInt32(timeoutMs)
      .appendArray([batches[0]?.topic ?? ""], writeTopic, isFlexible, isFlexible);
    return isFlexible ? writer.appendTaggedFields() : writer;
  };
  return kafka.createAPI(PRODUCE, version, createRequest, parseResponse, isFlexible, isFlexible);
}
