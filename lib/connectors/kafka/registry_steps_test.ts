/** Steps of kafka_long_test.ts, which share its broker. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type Admin, Producer } from "@platformatic/kafka";
import { freeAddress } from "../../../scripts/ports.ts";
import { startApicurio } from "../../../tests/support/kafka/apicurio.ts";
import { until } from "../../../tests/support/until.ts";
import { call, record, SourceRun, testContext, withSink } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { MessageEncoder } from "./registry/message_encoder.ts";
import { KAFKA_SINK } from "./sink.ts";
import { KAFKA_SOURCE } from "./source.ts";
import { createTopics } from "../../../tests/support/kafka/topics.ts";

export async function testRegistry(
  test: Deno.TestContext,
  address: string,
  admin: Admin,
): Promise<void> {
  await using apicurio = await startApicurio();
  const [brokers, { url }] = [[address], apicurio];
  const register = async (subject: string, body: object) => {
    const response = await fetch(`${url}/subjects/${subject}/versions`, {
      ...{ method: "POST", headers: { "content-type": "application/json" } },
      body: JSON.stringify(body),
    });
    assert.ok(response.ok, await response.text());
  };
  const write = async (
    topic: string,
    registry: object,
    ...calls: ReturnType<typeof record>[][]
  ) => {
    await createTopics(admin, { topics: [topic], partitions: 1, replicas: 1 });
    const results: string[] = [];
    const options = { brokers, topic, registry: { url, ...registry } };
    await withSink(KAFKA_SINK, options, testContext(), async (sink) => {
      for (const records of calls) {
        // A new topic has no leader at first.
        const attempt = () =>
          call(sink, records).catch((error) => assert.match(error.message, /^Kafka/));
        results.push(...await until("a leader", async () => await attempt() ?? undefined));
      }
    });
    return results;
  };
  const read = async (topic: string) => {
    const options = { brokers, topic, registry: { url } };
    const run = new SourceRun(openSource(KAFKA_SOURCE, options, testContext()));
    await run.finished;
    await run.stop();
    return run.records.map(({ key = [], payload, error }) =>
      `${Buffer.from(key as Uint8Array)} ${Buffer.from(payload)} ${error ?? ""}`.trim()
    );
  };

  await test.step("Avro with derived schemas passes through a real registry", async () => {
    const key = '{"id":9223372036854775807}';
    const results = await write(
      "avro",
      { register: true, keys: true },
      [record(key, { key }), record('{"id":"x"}')],
      [record('{"id":1,"tags":["é"]}'), record("", { key })],
    );
    assert.deepEqual(results.map((it) => it === "done"), [true, false, true, true]);
    const producer = new Producer({ clientId: "test", bootstrapBrokers: brokers });
    await producer.send({ messages: [{ topic: "avro", value: Buffer.from("{}") }] });
    await producer.close();
    assert.deepEqual(await read("avro"), [
      `${key} ${key}`,
      '{"id":1,"tags":["é"]}',
      key,
      "{} the message at offset 3 of avro, partition 0, cannot be read: the value lacks the " +
      "registry's header, a zero and the id of a schema",
    ]);
  });

  await test.step("a real registry takes wider types, and keeps the mark of a key's schema", async () => {
    const schemaOf = (fields: object[]) => JSON.stringify({ type: "record", name: "R", fields });
    const price = { type: "bytes", logicalType: "decimal", precision: 3, scale: 2 };
    const fields = [{ name: "f", type: "float" }, { name: "p", type: price }];
    await register("wide-value", { schema: schemaOf(fields) });
    await register("wide-key", { schema: '"int"' });
    const rows = { 1: '{"f":0.5,"p":1.25}', 3000000000: '{"f":52.5200066123,"p":1000.25}' };
    const calls = Object.entries(rows).map(([key, json]) => [record(json, { key })]);
    assert.deepEqual(await write("wide", { register: true }, ...calls), ["done", "done"]);
    assert.deepEqual(await read("wide"), Object.entries(rows).map((row) => row.join(" ")));
    const keyOf = async (options: { keySchema?: string }) => {
      const message = { record: record(""), keyJson: "1", key: Buffer.from("1"), value: null };
      await new MessageEncoder({ url, register: false, ...options }, testContext())
        .encode("wide", [message], new AbortController().signal);
      return message.key;
    };
    assert.deepEqual(await keyOf({}), await keyOf({ keySchema: '"int"' }));
  });

  await test.step("references of a real registry are followed", async () => {
    const to = (name: string, subject: string) => [{ name, subject, version: 1 }];
    const avro = (name: string, type: string) =>
      JSON.stringify({ type: "record", name, fields: [{ name: "v", type }] });
    await register("a", { schema: avro("A", "int") });
    await register("b", { schema: avro("B", "A"), references: to("A", "a") });
    await register("refs-value", { schema: avro("C", "B"), references: to("B", "b") });
    const proto = (name: string, type: string, file?: string) => ({
      schemaType: "PROTOBUF",
      schema: `syntax = "proto3"; ${
        file ? `import "${file}.proto";` : ""
      } message ${name} { ${type} v = 1; }`,
      ...file && { references: to(`${file}.proto`, file) },
    });
    await register("p", proto("P", "int32"));
    await register("q", proto("Q", "P", "p"));
    await register("proto-value", proto("R", "Q", "q"));
    const json = '{"v":{"v":{"v":0}}}';
    for (const topic of ["refs", "proto"]) {
      assert.deepEqual(await write(topic, {}, [record(json)]), ["done"]);
      assert.deepEqual(await read(topic), [json]);
    }
    const given = {
      url: [`http://${freeAddress()}`, url],
      register: true,
      schema: avro("D", "B"),
      references: to("B", "b"),
    };
    assert.deepEqual(await write("given", given, [record(json)]), ["done"]);
    assert.deepEqual(await read("given"), [json]);
  });

  await test.step("a JSON Schema that the sink registers refuses a record", async () => {
    const schema = '{"type":"object","properties":{"n":{"type":"integer"}}}';
    const results = await write("json", { register: true, schema }, [
      record({ n: 1 }),
      record({ n: "" }),
    ]);
    assert.match(results.join(), /^done,.*the field n must be integer$/);
    assert.deepEqual(await read("json"), ['{"n":1}']);
  });
}
