import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Admin, Producer } from "@platformatic/kafka";
import { TestKafka } from "../../../tests/support/kafka/start.ts";
import { TestAuthority } from "../../../tests/support/certificates.ts";
import { until } from "../../../tests/support/until.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { KAFKA_SINK } from "./sink.ts";
import { KAFKA_SOURCE } from "./source.ts";
import { testConnections } from "./connection_steps_test.ts";
import { testMessages } from "./message_steps_test.ts";
import { testProgress } from "./progress_steps_test.ts";
import { testRegistry } from "./registry_steps_test.ts";
import { testTransactions } from "./transaction_steps_test.ts";
import { createTopics } from "../../../tests/support/kafka/topics.ts";
import { ON_NODE } from "../../steps/step.ts";

Deno.test("the kafka source and sink", (test) => withFolder((folder) => runSteps(test, folder)));

async function runSteps(test: Deno.TestContext, folder: string): Promise<void> {
  const certificates = await (await TestAuthority.create(folder)).node("127.0.0.1");
  await using kafka = await TestKafka.start(certificates);
  const client = { clientId: "test", bootstrapBrokers: [kafka.address] };
  const admin = new Admin(client);
  const brokers = [kafka.address];
  const sourceOf = (topic: string, options: object = {}) =>
    openSource(KAFKA_SOURCE, { brokers, topic, ...options }, testContext({ mode: ON_NODE }));
  const { signal } = new AbortController();

  await test.step("records come back with key, metadata and event time, a key in one partition", async () => {
    await createTopics(admin, { topics: ["orders"], partitions: 3, replicas: 1 });
    await withSink(
      KAFKA_SINK,
      { brokers, topic: "orders", key: "record.json.customer" },
      testContext(),
      async (sink) => {
        const records = Array.from(
          { length: 30 },
          (_, i) => record({ n: i, customer: `c${i % 5}` }, { metadata: { region: "eu" } }),
        );
        assert.deepEqual(new Set(await call(sink, records)), new Set(["done"]));
        assert.match(
          (await call(sink, [record({ n: 1 })]))[0] ?? "",
          /the record has no "customer"/,
        );
      },
    );
    const source = sourceOf("orders");
    const partitions = await source.partitions(signal);
    assert.deepEqual(partitions, [0, 1, 2]);
    const runs = partitions.map((partition) => new SourceRun(source, { partition }));
    while (runs.reduce((sum, { records }) => sum + records.length, 0) < 30) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    for (const run of runs) await run.stop();
    const partitionOf = new Map<string, number>();
    for (const [partition, { records }] of runs.entries()) {
      assert.deepEqual(
        records.map(({ sequence }) => sequence),
        records.map((_, i) => BigInt(i + 1)),
      );
      for (const { key, metadata } of records) {
        assert.equal(partitionOf.get(String(Buffer.from(key!))) ?? partition, partition);
        partitionOf.set(String(Buffer.from(key!)), partition);
        assert.equal(metadata?.get("region"), "eu");
      }
    }
    assert.equal(partitionOf.size, 5);
  });

  await test.step("a restart resumes behind the committed message, also in the middle of a batch", async () => {
    await createTopics(admin, { topics: ["one"], partitions: 1, replicas: 1 });
    const producer = new Producer(client);
    const messages = [1, 2, 3, 4].map((n) => ({ topic: "one", value: Buffer.from(String(n)) }));
    await producer.send({ messages });
    const first = new SourceRun(sourceOf("one"));
    await first.waitFor(4);
    await first.stop();
    const second = new SourceRun(sourceOf("one"), { from: first.resumeAfter(1) });
    await producer.send({ messages: [{ topic: "one", value: Buffer.from("5") }] });
    assert.deepEqual(await second.waitFor(3), ["3", "4", "5"]);
    await second.stop();
    const since = new Date(Date.now() + 3_600_000).toISOString();
    const late = new SourceRun(sourceOf("one", { since }));
    const early = new SourceRun(sourceOf("one", { since: "2020-01-01T00:00:00Z" }));
    await early.waitFor(5);
    assert.deepEqual([await early.stop(), await late.stop()], [["1", "2", "3", "4", "5"], []]);
    await producer.close();
  });

  await test.step("partitions that are added are found", async () => {
    const source = sourceOf("one");
    await admin.createPartitions({
      topics: [{ name: "one", count: 2, assignments: [{ brokerIds: [1] }] }],
    });
    assert.deepEqual(await source.partitions(signal), [0, 1]);
  });

  await test.step("messages that were deleted are skipped; a topic created again is reported", async () => {
    const producer = new Producer(client);
    const messages = [1, 2, 3].map((n) => ({
      topic: "one",
      partition: 0,
      value: Buffer.from(String(n)),
    }));
    await producer.send({ messages });
    await admin.deleteRecords({
      topics: [{ name: "one", partitions: [{ partition: 0, offset: 6n }] }],
    });
    const from = { sequence: 2n, position: new Uint8Array() };
    const run = new SourceRun(sourceOf("one"), { from });
    assert.deepEqual(await run.waitFor(2), ["2", "3"]);
    await run.stop();
    const beyond = new SourceRun(sourceOf("one"), { from: { ...from, sequence: 100n } });
    await beyond.finished;
    assert.match(
      String(beyond.error),
      /one\/0 was read up to offset 100, but ends at 8: the topic was/,
    );
    await producer.close();
  });

  await test.step("a message that is too large is an error of its record alone", () =>
    withSink(KAFKA_SINK, { brokers, topic: "one" }, testContext(), async (sink) => {
      const large = record({ text: "x".repeat(2_000_000) });
      const results = await call(sink, [record(1), large, record(3)]);
      assert.deepEqual([results[0], results[2]], ["done", "done"]);
      assert.match(results[1] ?? "", /MESSAGE_TOO_LARGE/);
    }));

  await testMessages(test, kafka, admin);
  await testRegistry(test, kafka.address, admin);
  await testProgress(test, kafka.address, admin);
  await testTransactions(test, kafka.address, admin);
  await testConnections(test, kafka, folder, certificates);

  await test.step("an unknown topic and brokers that are away block the stage", async () => {
    const unavailable = (message: RegExp) => ({ name: "StepUnavailableError", message });
    await assert.rejects(sourceOf("nope").partitions(signal), unavailable(/Unknown topic nope/));
    await withSink(KAFKA_SINK, { brokers, topic: "nope" }, testContext(), async (sink) => {
      await assert.rejects(call(sink, [record(1)]), unavailable(/Unknown topic nope/));
    });
    await admin.close();
    await kafka.stop();
    await withSink(KAFKA_SINK, { brokers, topic: "one" }, testContext(), async (sink) => {
      await assert.rejects(call(sink, [record(1)]), unavailable(/^Kafka: .*refused/i));
      await assert.rejects(sink.probe!(signal), unavailable(/refused/i));
      await kafka.start();
      // A broker accepts connections before it leads its partitions.
      const results = await until(
        "a leader",
        () =>
          call(sink, [record(1)]).catch((error: Error) => {
            assert.equal(error.name, "StepUnavailableError");
            return undefined;
          }),
      );
      assert.deepEqual(results, ["done"]);
    });
  });
}
