/** The contract for the steps that need a server. */
import { Buffer } from "node:buffer";
import { Admin, Producer } from "@platformatic/kafka";
import postgres from "postgres";
import { SourceRun, testContext } from "../../../lib/steps/fixtures_test.ts";
import { findStep, openSource } from "../../../lib/engine/catalog/mod.ts";
import { freeAddress } from "../../../scripts/ports.ts";
import { TestKafka } from "../../support/kafka/start.ts";
import { NO_FAULT, TcpProxy } from "../../support/network/tcp_proxy.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";
import { AMOUNT, type Fault, payloadOf, testSink, testSource, textOf } from "./contract.ts";
import { assertPauseRepeatsNothing } from "./pause.ts";
import { createTopics } from "../../support/kafka/topics.ts";
import { ON_NODE } from "../../../lib/steps/mod.ts";

const TOO_LARGE = "x".repeat(9 << 20);

Deno.test("the contract of the postgres steps", async (t) => {
  await using server = await TestPostgres.start("server", { settings: ["wal_level = logical"] });
  const sql = postgres(server.url, { onnotice() {} });
  let tableCount = 0;
  const open = async () => {
    const table = `t${++tableCount}`;
    await sql.unsafe(
      `create table ${table} (id serial primary key check (id > 0), text text, amount numeric)`,
    );
    const target = { host: "127.0.0.1", port: server.port };
    const at = { host: "127.0.0.1", port: Number(freeAddress().split(":")[1]) };
    let proxy = await TcpProxy.listen(at, target);
    const outage: Fault = async () => {
      await proxy.close();
      return async () => proxy = await TcpProxy.listen(at, target);
    };
    const hang: Fault = () => {
      proxy.setFaults(() => ({ ...NO_FAULT, stalled: true }));
      return Promise.resolve(() => Promise.resolve(proxy.setFaults(() => NO_FAULT)));
    };
    const options = { url: `postgres://postgres@127.0.0.1:${at.port}/postgres`, table };
    return { table, options, outage, hang, close: () => proxy.close() };
  };
  try {
    const openSink = async () => {
      const system = await open();
      const read = async () => {
        const rows = await sql.unsafe(
          `select to_json(t)::text j from ${system.table} t order by ctid`,
        );
        return rows.map(({ j }) => j);
      };
      return {
        ...system,
        options: { ...system.options, key: ["id"] },
        read,
        badPayload: payloadOf(-1),
      };
    };
    await testSink("postgres", openSink, (name, body) => t.step(name, body));
    await t.step(
      "sink postgres: a pause repeats nothing",
      () => assertPauseRepeatsNothing("postgres", openSink, { key: undefined }),
    );
    const openWithRows = async () => {
      const system = await open();
      const add = async (ids: readonly (number | "bad")[]) => {
        const insert = `insert into ${system.table} (text, amount) values ($1, ${AMOUNT})`;
        for (const id of ids) await sql.unsafe(insert, [id === "bad" ? TOO_LARGE : textOf(id)]);
      };
      return { ...system, add };
    };
    await testSource("postgres", openWithRows, (name, body) => t.step(name, body));
    await testSource("postgres_changes", async () => {
      const { table, options: { url }, ...system } = await openWithRows();
      // So that every row is a change, whenever the source starts.
      await sql.unsafe(`create publication ${table} for table ${table}`);
      await sql`select pg_create_logical_replication_slot(${table}, 'pgoutput')`;
      return { ...system, options: { url, publication: table, slot: table, snapshot: false } };
    }, (name, body) => t.step(name, body));
  } finally {
    await sql.end();
  }
});

Deno.test("the contract of the kafka steps", async (t) => {
  await using kafka = await TestKafka.start();
  const client = { clientId: "test", bootstrapBrokers: [kafka.address] };
  let topicCount = 0;
  const open = async (maxBytes: number) => {
    const topic = `t${++topicCount}`;
    const admin = new Admin(client);
    const configs = [{ name: "max.message.bytes", value: String(maxBytes) }];
    await createTopics(admin, { topics: [topic], partitions: 1, replicas: 1, configs });
    await admin.close();
    const outage: Fault = async () => {
      await kafka.stop();
      return async () => {
        await kafka.start();
        await until(
          "the topic is served",
          () => readTopic(topic, 1).then((run) => run.stop(), () => undefined),
        );
      };
    };
    const hang: Fault = async () => {
      await kafka.freeze();
      return () => Promise.resolve(kafka.resume());
    };
    return { topic, options: { brokers: [kafka.address], topic }, outage, hang };
  };
  const produce = async (topic: string, values: readonly string[]) => {
    const producer = new Producer(client);
    try {
      for (const value of values) {
        await producer.send({ messages: [{ topic, value: Buffer.from(value) }] });
      }
    } finally {
      await producer.close();
    }
  };
  const readTopic = async (topic: string, count: number) => {
    const source = openSource(
      findStep("source", "kafka")!,
      { brokers: [kafka.address], topic },
      testContext({ mode: ON_NODE }),
    );
    const run = new SourceRun(source);
    await run.waitFor(count);
    return run;
  };
  const openSink = async () => {
    const system = await open(20_000);
    const ends: string[] = [];
    const read = async () => {
      const end = `end ${ends.length}`;
      ends.push(end);
      await produce(system.topic, [end]);
      const run = await readTopic(system.topic, 1);
      await until("the end of the topic", () => run.payloads.includes(end) || undefined);
      return (await run.stop()).filter((payload) => !ends.includes(payload));
    };
    return { ...system, read, badPayload: `"${"x".repeat(30_000)}"` };
  };
  await testSink("kafka", openSink, (name, body) => t.step(name, body));
  await t.step(
    "sink kafka: a pause repeats nothing",
    () => assertPauseRepeatsNothing("kafka", openSink),
  );
  await testSource("kafka", async () => {
    const system = await open(20 << 20);
    const add = (ids: readonly (number | "bad")[]) =>
      produce(system.topic, ids.map((id) => id === "bad" ? TOO_LARGE : payloadOf(id)));
    return { ...system, add };
  }, (name, body) => t.step(name, body));
});
