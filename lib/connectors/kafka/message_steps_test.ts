/** Steps of kafka_long_test.ts, which share its broker. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Admin, Consumer, type MessageToProduce, Producer } from "@platformatic/kafka";
import type { TestKafka } from "../../../tests/support/kafka/start.ts";
import { StoppingSource } from "../../../tests/support/stopping_source.ts";
import { until } from "../../../tests/support/until.ts";
import { systemClock } from "../../base/system.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { call, record, SourceRun, testContext, withSink } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { StepRecord } from "../../model/record/mod.ts";
import { KAFKA_SINK } from "./sink.ts";
import { KAFKA_SOURCE } from "./source.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { ON_NODE, type ResumePoint, type SourceRecord } from "../../steps/step.ts";
import { findTopic, loadKafka } from "./client.ts";
import { createTopics } from "../../../tests/support/kafka/topics.ts";

const DAY_MS = 86_400_000;

function encode({ payload, key, metadata = new Map(), eventTimeMs = 0 }: SourceRecord): StepRecord {
  const writer = new ProtobufWriter();
  if (key) writer.bytes(3, key);
  writer.bytes(4, payload);
  for (const [name, value] of metadata) writer.entry(5, name, value);
  writer.message(6, () => {
    writer.number(1, Math.floor(eventTimeMs / 1_000));
    writer.number(2, eventTimeMs % 1_000 * 1e6);
  });
  return new StepRecord(writer.finish());
}

function numbered(count: number): Partial<MessageToProduce>[] {
  return Array.from({ length: count }, (_, i) => ({ value: Buffer.from(String(i + 1)) }));
}

export async function testMessages(
  test: Deno.TestContext,
  kafka: TestKafka,
  admin: Admin,
): Promise<void> {
  await loadKafka();
  const brokers = [kafka.address];
  const client = { clientId: "test", bootstrapBrokers: brokers };
  const create = async (topic: string, settings: object = {}, partitions = 1) => {
    const configs = Object.entries({ "retention.ms": -1, ...settings })
      .map(([name, value]) => ({ name, value: String(value) }));
    await createTopics(admin, { topics: [topic], partitions, replicas: 1, configs });
    await until(`${topic} has leaders`, () => count(topic).catch(() => undefined));
  };
  const withConsumer = async <T>(task: (consumer: Consumer) => Promise<T>) => {
    const consumer = new Consumer({ ...client, groupId: "test", retryDelay: 50 });
    return await task(consumer).finally(() => consumer.close(true));
  };
  const count = (topic: string) =>
    withConsumer(async (consumer) => {
      const offsets = await consumer.listOffsets({ topics: [topic] });
      return (offsets.get(topic) ?? []).reduce((sum, offset) => sum + Number(offset), 0);
    });
  /** As the broker has them. */
  const dump = (topic: string) =>
    withConsumer(async (consumer) => {
      const { id: topicId } = await findTopic(consumer, topic, true);
      const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
      const partitions = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1e6, ...epochs }];
      const { responses } = await consumer.fetch({ node: 1, topics: [{ topicId, partitions }] });
      return (responses[0]?.partitions[0]?.records ?? []).flatMap(({ records, firstTimestamp }) =>
        records.map(({ key, value, headers, timestampDelta }) => {
          return { key, value, headers, timestamp: firstTimestamp + timestampDelta };
        })
      );
    });
  const produce = async (topic: string, messages: readonly Partial<MessageToProduce>[]) => {
    const producer = new Producer(client);
    await producer.send({ messages: messages.map((message) => ({ topic, ...message })) })
      .finally(() => producer.close());
  };
  const status = new StageNotices(systemClock);
  const start = (topic: string, from?: ResumePoint, options: object = {}) => {
    const context = testContext({ status, mode: ON_NODE });
    return new SourceRun(openSource(KAFKA_SOURCE, { brokers, topic, ...options }, context), {
      from,
    });
  };
  const read = async (topic: string, length: number, from?: ResumePoint) => {
    const run = start(topic, from);
    await run.waitFor(length);
    await run.stop();
    return run.records;
  };
  const write = async (topic: string, records: readonly StepRecord[], options: object = {}) => {
    let results: string[] = [];
    await withSink(KAFKA_SINK, { brokers, topic, ...options }, testContext(), async (sink) => {
      results = await call(sink, records);
    });
    return results;
  };

  await test.step("a copy has the same times, null and empty parts, and headers", async () => {
    const bytes = (text: string | null) => text === null ? null : Buffer.from(text, "latin1");
    const message = (
      key: string | null,
      value: string | null,
      ...headers: (string | null)[][]
    ) => ({
      key: bytes(key),
      value: bytes(value),
      headers: headers.map((header) => header.map(bytes)),
    });
    const days = [20_000, 20_031, 19_000, 0, 20_001, 20_120, 20_002];
    const expected = [
      message(null, ""),
      message("", null),
      message("\xff\0", "\xc8", ["b", "\0\0\0\xc8\xff"]),
      message("k", "v", ["r", "1"], ["x", ""], ["r", "2"]),
      message("k", "v", ["n", null]),
      message("k", "v", ["bom", "\xef\xbb\xbfa"], ["", "no name"]),
      message("k", null, ["conveyor.kafka.empty", "value"]),
    ].map((parts, i) => ({ ...parts, timestamp: BigInt((days[i] ?? 0) * DAY_MS + i) }));
    await create("original");
    await create("copy");
    const toProduce = expected.map((it) => ({ ...it, headers: new Map(it.headers as never) }));
    await produce("original", toProduce as never);
    assert.deepEqual(await dump("original"), expected);
    await write("copy", (await read("original", expected.length)).map(encode));
    assert.deepEqual(await dump("copy"), expected);
  });

  await test.step("a topic with LogAppendTime gives the broker's time", async () => {
    await create("appended", { "message.timestamp.type": "LogAppendTime" });
    const before = Date.now();
    await produce("appended", [{ value: Buffer.from("1"), timestamp: 1_000_000_000_000n }]);
    assert.ok(((await read("appended", 1))[0]?.eventTimeMs ?? 0) >= before);
  });

  await test.step("a key of null is no key", async () => {
    await create("keys");
    await write("keys", [record({ c: null }), record({ c: "null" })], { key: "record.json.c" });
    assert.deepEqual((await dump("keys")).map(({ key }) => key && String(key)), [null, "null"]);
  });

  await test.step("a message that the broker refuses is a dead letter with its reason", async () => {
    await create("compacted", {
      "cleanup.policy": "compact",
      "segment.bytes": 2 ** 20,
      "max.message.bytes": 5e6,
    });
    const message = (key: string, payload = "1", eventTimeMs = Date.now()) => {
      const parts = { key: Buffer.from(key), payload: Buffer.from(payload) };
      return encode({ sequence: 1n, position: Buffer.of(), eventTimeMs, ...parts });
    };
    const results = await write("compacted", [
      message("a"),
      message(""),
      message("b", "1", Date.now() + DAY_MS),
      message("c", "x".repeat(2e6)),
      message("d"),
    ]);
    assert.match(results[1] ?? "", /^Kafka.*without key.*INVALID_RECORD/);
    assert.match(results[2] ?? "", /^Kafka.*out of range.*INVALID_TIMESTAMP/);
    assert.match(results[3] ?? "", /^Kafka.*RECORD_LIST_TOO_LARGE/);
    assert.deepEqual((await dump("compacted")).map(({ key }) => String(key)), ["a", "d"]);
  });

  await test.step("partitions that have stored their messages do not get them again", async () => {
    await create("small", { "max.message.bytes": 2_000 }, 3);
    const records = Array.from(
      { length: 40 },
      (_, i) => record(i === 17 ? "x".repeat(5_000) : i, { key: `k${i}` }),
    );
    assert.equal((await write("small", records)).filter((it) => it === "done").length, 39);
    assert.equal(await count("small"), 39);
  });

  await test.step("a message above the record limit has an error that names it", async () => {
    await create("large", { "max.message.bytes": 2e7 });
    await produce("large", numbered(3).with(1, { value: Buffer.alloc(9e6, "x") }));
    const records = await read("large", 3);
    assert.deepEqual(records.map(({ payload }) => payload.length), [1, 4_096, 1]);
    assert.match(records[1]?.error ?? "", /^the message at offset 1 of large, partition 0, is 9/);
  });

  await test.step("messages lost to retention are counted, also after a restart", async () => {
    await create("short");
    await produce("short", numbered(20));
    const partitions = [{ partition: 0, offset: 15n }];
    await admin.deleteRecords({ topics: [{ name: "short", partitions }] });
    // A position of version 1.
    const records = await read("short", 5, { sequence: 5n, position: Buffer.from("short") });
    assert.equal(status.skippedCount, 10);
    status.report({ kind: "skipped", code: "input_vanished", key: 0, count: 0, text: "" });
    await read("short", 4, records[0]);
    assert.equal(status.skippedCount, 10);
    assert.match(status.warnings.join(), /^up to 10 messages of short, partition 0, were deleted/);
  });

  await test.step("messages that are deleted before the first commit are reported once", async () => {
    await create("early");
    await produce("early", numbered(20));
    const source = new StoppingSource(KAFKA_SOURCE, { brokers, topic: "early" });
    const trim = (offset: bigint) =>
      admin.deleteRecords({ topics: [{ name: "early", partitions: [{ partition: 0, offset }] }] });
    await trim(3n);
    assert.deepEqual(await source.run(0), []);
    await trim(20n);
    assert.match((await source.run()).join(), /^up to 17 messages of early, partition 0/);
    assert.deepEqual(await source.run(), []);
  });

  await test.step("a topic that is created again is not resumed, however long it is", async () => {
    await create("again");
    await produce("again", numbered(5));
    const source = openSource(
      KAFKA_SOURCE,
      { brokers, topic: "again" },
      testContext({ mode: ON_NODE }),
    );
    const { signal } = new AbortController();
    const records: SourceRecord[] = [];
    const run = (from?: ResumePoint, stop = signal) =>
      source.run({
        partition: 0,
        from,
        push: (pushed) => Promise.resolve(void records.push(...pushed)),
        signal: stop,
      });
    const failed = assert.rejects(run());
    await until("the messages are read", () => records.at(4));
    await admin.deleteTopics({ topics: ["again"] });
    await failed;
    await create("again");
    const other = new AbortController().signal;
    const nameOnly = { sequence: 5n, position: Buffer.from("again") };
    await assert.rejects(run(nameOnly, other), /ends at 0/);
    await produce("again", numbered(8));
    const remedy = /created again.*"offsets delete orders\/stage"/;
    await assert.rejects(run(nameOnly, other), remedy);
    await assert.rejects(run(records.at(4), new AbortController().signal), remedy);
    // Nothing is committed yet.
    await assert.rejects(run(), remedy);
    assert.equal((await read("again", 8)).length, 8);
  });

  await test.step("messages before a time that lies ahead are left out", async () => {
    await create("ahead");
    const since = Date.now() + 600_000;
    const run = start("ahead", undefined, { since: new Date(since).toISOString() });
    // Gives the source time to start.
    await read("short", 1);
    await produce("ahead", numbered(1));
    await produce("ahead", [{ value: Buffer.from("later"), timestamp: BigInt(since) }]);
    assert.deepEqual(await run.waitFor(1), ["later"]);
    await run.stop();
  });
}
