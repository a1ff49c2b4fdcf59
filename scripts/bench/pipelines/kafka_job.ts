import { Buffer } from "node:buffer";
import { Admin, Consumer, Producer } from "@platformatic/kafka";
import { avroCodec } from "../../../lib/formats/schemas/avro.ts";
import { ByteWriter } from "../../../lib/formats/schemas/bytes.ts";
import { MockRegistry } from "../../../tests/support/kafka/mock_registry.ts";
import { TestKafka } from "../../../tests/support/kafka/start.ts";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { MissingTool } from "../support/tools.ts";
import { eachVersion } from "../support/versions.ts";
import {
  BENTO_MAPPING,
  expectCount,
  ifBento,
  type Job,
  keptOf,
  orderOf,
  type Run,
  runBento,
  runNode,
  STEPS,
} from "./job.ts";

export const kafkaJob: Job = {
  ...{ name: "kafka", title: "Kafka to Kafka, with filter and set", records: 400_000 },
  prepare: (dir, count) => prepare(dir, count, undefined),
};

export const avroJob: Job = {
  ...{ name: "avro", title: "Avro from topic to topic, with filter and set", records: 400_000 },
  prepare: (dir, count) => prepare(dir, count, new MockRegistry()),
};

function schemaOf(order: object): string {
  const fields = Object.entries(order).map(([name, value]) => {
    return { name, type: typeof value === "string" ? "string" : name === "id" ? "long" : "double" };
  });
  return JSON.stringify({ type: "record", name: "Order", fields });
}

async function prepare(
  dir: string,
  count: number,
  registry: MockRegistry | undefined,
): ReturnType<Job["prepare"]> {
  if (!await isMet("kafka")) {
    throw new MissingTool("Kafka is not installed; run `deno task test:install kafka`");
  }
  const kafka = await TestKafka.start();
  const brokers = [kafka.address];
  const options = { clientId: "bench", bootstrapBrokers: brokers, retries: 20 };
  const admin = new Admin(options);
  const consumer = new Consumer({ ...options, groupId: "bench" });
  await admin.createTopics({ topics: ["in"], partitions: 1 });
  const schema = schemaOf(orderOf(1));
  const id = registry?.add("in-value", { schema });
  await fill(new Producer(options), count, id === undefined ? Buffer.from : toAvro(schema, id));
  const url = registry?.url;
  let topics = 0;
  const sizeOf = async (topic: string) =>
    Number((await consumer.listOffsets({ topics: [topic] })).get(topic)?.[0]);
  const checked = (name: string, start: (topic: string) => Promise<Run>) => async () => {
    const topic = `out-${++topics}`;
    await admin.createTopics({ topics: [topic], partitions: 1 });
    registry?.add(`${topic}-value`, { schema: schemaOf({ ...orderOf(1), gross: 0 }) });
    const run = await start(topic);
    expectCount(name, await sizeOf(topic), keptOf(count));
    return run;
  };
  const specOf = (topic: string) => ({
    source: { kafka: { brokers, topic: "in", registry: url && { url } } },
    steps: STEPS,
    sink: { kafka: { brokers, topic, registry: url && { url } } },
  });
  const bentoOf = (topic: string) => ({
    input: {
      kafka_franz: {
        ...{ seed_brokers: brokers, topics: ["in"], consumer_group: topic },
        ...{ checkpoint_limit: 10_000, batching: { count: 1_000, period: "100ms" } },
      },
    },
    pipeline: {
      processors: [
        ...url ? [{ schema_registry_decode: { url, avro_raw_json: true } }] : [],
        { mapping: BENTO_MAPPING },
        ...url
          ? [{ schema_registry_encode: { url, subject: `${topic}-value`, avro_raw_json: true } }]
          : [],
      ],
    },
    output: { kafka_franz: { seed_brokers: brokers, topic, compression: "none" } },
  });
  const isWritten = (topic: string) => async () => await sizeOf(topic) >= keptOf(count);
  return {
    runs: new Map([
      ...eachVersion((program) =>
        checked("conveyor", (topic) => runNode(dir, specOf(topic), count, program))
      ),
      ...ifBento(checked("bento", (topic) => runBento(dir, bentoOf(topic), isWritten(topic)))),
    ]),
    async [Symbol.asyncDispose]() {
      await Promise.all([admin.close(), consumer.close()]);
      await kafka[Symbol.asyncDispose]();
      await registry?.[Symbol.asyncDispose]();
    },
  };
}

function toAvro(text: string, id: number): (json: string) => Buffer {
  const { write } = avroCodec([{ name: "", text }]).encoder();
  return (json) => {
    const output = new ByteWriter(256);
    output.append(Uint8Array.of(0, 0, 0, 0, id));
    write(json, output);
    return output.view();
  };
}

async function fill(
  producer: Producer,
  count: number,
  encode: (json: string) => Buffer,
): Promise<void> {
  for (let id = 1; id <= count; id += 2_000) {
    const messages = Array.from({ length: Math.min(2_000, count - id + 1) }, (_, i) => {
      return { topic: "in", value: encode(JSON.stringify(orderOf(id + i))) };
    });
    await producer.send({ messages });
  }
  await producer.close();
}
