import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Producer } from "@platformatic/kafka";
import postgres from "postgres";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { withTempDir } from "../../support/nodes.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { createTopic } from "../../support/shared_servers.ts";
import { createQueues, startBrokers } from "../queues/brokers.ts";
import { lineOf, type LiveInput, type LiveInputs, startLocalInputs } from "./live_inputs.ts";
import { checkInJobs, checkOnNode } from "./live_runs.ts";

/** The runs add these sources. */
const ADDED = ["generate", "http"];
/** Without acks, a sender loses lines in a restart. */
const WITHOUT_ACKS = ["socket"];

async function startAllInputs(stack: AsyncDisposableStack, folder: string): Promise<LiveInputs> {
  const settings = ["wal_level = logical"];
  const server = stack.use(await TestPostgres.start("server", { settings }));
  const sql = stack.adopt(postgres(server.url), (it) => it.end());
  // Under a steady writer, MySQL may find no snapshot at a known place in its log. The guarantees list those repeats.
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  const session = stack.use(await mysql.connect());
  const { broker, name: topic } = stack.use(await createTopic(3));
  const producer = stack.adopt(
    new Producer({ clientId: "test", bootstrapBrokers: [broker] }),
    (it) => it.close(),
  );
  const brokers = await startBrokers(stack);
  const { nats, redis } = brokers;
  const stream = await nats.createStream();
  const inputs: Record<string, LiveInput> = {
    ...await startLocalInputs(stack, folder),
    nats: {
      source: { nats: { url: nats.url, stream } },
      add: (id) => nats.add(stream, [lineOf(id).trim()]),
    },
    redis: {
      source: { redis: { url: redis.url, stream, field: "data" } },
      add: async (id) => void await redis.add(stream, [lineOf(id).trim()]),
    },
    kafka: {
      source: { kafka: { brokers: [broker], topic } },
      async add(id) {
        const value = Buffer.from(lineOf(id).trim());
        await producer.send({ messages: [{ topic, partition: id % 3, value }] });
      },
    },
  };
  for (const { name, source, add } of await createQueues(brokers)) {
    inputs[`queue-${name}`] = { source, add: async (id) => void await add([lineOf(id).trim()]) };
  }
  const databases = [
    { name: "postgres", url: server.url, run: (text: string) => sql.unsafe(text) },
    { name: "mysql", url: mysql.url, run: (text: string) => session.run(text) },
  ];
  for (const { name, url, run } of databases) {
    const addTo = (table: string) => async (id: number): Promise<void> => {
      await run(`insert into ${table} values (${id})`);
    };
    await run("create table polled (id int primary key); create table logged (id int primary key)");
    inputs[name] = {
      source: { [name]: { url, table: "polled", cursor: ["id"], interval: "100ms" } },
      add: addTo("polled"),
    };
    inputs[`${name}-changes`] = {
      source: { [`${name}_changes`]: { url, tables: ["logged"] } },
      add: addTo("logged"),
    };
  }
  const covered = [
    ...ADDED,
    ...WITHOUT_ACKS,
    ...Object.values(inputs).flatMap(({ source }) => Object.keys(source)),
  ];
  for (const kind of STEPS) {
    // A source that reads whole keeps no position.
    if (kind.role !== "source" || kind.whyJobOnly?.({ table: "t" }) !== undefined) continue;
    assert.ok(covered.includes(kind.name), `${kind.name} has no input with a writer`);
  }
  return inputs;
}

Deno.test("the growing input of every source arrives once over restarts, disable and enable", () =>
  withTempDir(async (folder) => {
    await using stack = new AsyncDisposableStack();
    await checkOnNode(folder, await startAllInputs(stack, folder), 3);
  }));

Deno.test("the growing input of every source arrives once over the runs of a job", () =>
  withTempDir(async (folder) => {
    await using stack = new AsyncDisposableStack();
    await checkInJobs(folder, await startAllInputs(stack, folder), 5);
  }));
