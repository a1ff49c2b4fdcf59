// An input for every source that runs on a node. Each has the records `{ n, note }`, with `n` counting from 1.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Producer } from "@platformatic/kafka";
import { join } from "@std/path";
import postgres from "postgres";
import type { ClusterNode } from "../support/cluster.ts";
import { TestMysql } from "../support/mysql/start.ts";
import { TestPostgres } from "../support/postgres/start.ts";
import { pushRecords } from "../support/push_source.ts";
import { MockS3 } from "../support/s3/mock.ts";
import { TestNats } from "../support/servers/nats.ts";
import { TestRedis } from "../support/servers/redis.ts";
import { createTopic } from "../support/shared_servers.ts";
import { retry } from "../support/until.ts";
import { post, range, type Receiver } from "./webhooks.ts";

export type InputOptions = {
  readonly folder: string;
  /** Of the inputs that cannot grow: the files and `generate`. */
  readonly count: number;
  /** The records whose note is "bad". */
  readonly bad: readonly number[];
  /** Whether the nodes have the sources `nats` and `redis`, which came with 0.7.0. */
  readonly hasStreams: boolean;
};

export type Inputs = {
  /** Parts of a pipeline's `spec`, by its name. The pushing service is the source `shop`. */
  readonly specs: Readonly<Record<string, object>>;
  /** Adds the records after the last one. `via` gets those that are pushed or posted. */
  growTo(last: number, via: ClusterNode): Promise<void>;
};

/** Records in the first of two files. */
const FIRST_FILE = 10;

export function partitionOf(name: string, n: number): number {
  if (name === "file") return n <= FIRST_FILE ? 0 : 1;
  return name === "kafka" ? n % 2 : 0;
}

/** A pipeline for each input. */
export function manifestOf({ specs }: Pick<Inputs, "specs">, receiver: Receiver): string {
  const apiVersion = "conveyor.etl/v1";
  const pipelines = Object.entries(specs).map(([name, spec]) => {
    const sink = { http: { url: receiver.url(name), batch: "json" }, batch: { maxRecords: 1 } };
    return { apiVersion, kind: "Pipeline", metadata: { name }, spec: { ...spec, sink } };
  });
  const grpc = { endpoint: new URL(receiver.url("")).host };
  const shop = { apiVersion, kind: "Source", metadata: { name: "shop" }, spec: { grpc } };
  return [shop, ...pipelines].map((it) => JSON.stringify(it)).join("\n---\n");
}

export async function startInputs(
  stack: AsyncDisposableStack,
  { folder, count, bad, hasStreams }: InputOptions,
): Promise<Inputs> {
  const server = stack.use(
    await TestPostgres.start("server", { settings: ["wal_level = logical"] }),
  );
  const sql = stack.adopt(postgres(server.url), (it) => it.end());
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  const s3 = stack.use(new MockS3());
  const { broker, name: topic } = stack.use(await createTopic(2));
  const producer = stack.adopt(
    new Producer({ clientId: "test", bootstrapBrokers: [broker] }),
    (it) => it.close(),
  );
  const nats = hasStreams ? stack.use(await TestNats.start()) : undefined;
  const redis = hasStreams ? stack.use(await TestRedis.start()) : undefined;
  const stream = "numbers";
  await nats?.createStream({ name: stream });
  const noteOf = (n: number) => bad.includes(n) ? "bad" : "good";
  const recordOf = (n: number) => ({ n, note: noteOf(n) });
  const textOf = (n: number) => JSON.stringify(recordOf(n));
  const linesOf = (numbers: number[]) => numbers.map((n) => `${textOf(n)}\n`).join("");
  let size = 0;
  const api = stack.use(Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => Response.json(range(1, size).map(recordOf)),
  ));
  const run = (statement: string) => Promise.all([sql.unsafe(statement), mysql.run(statement)]);
  await run("create table t (n int primary key, note text)");
  const log = join(folder, "log.jsonl");
  await Deno.writeTextFile(join(folder, "part-1.jsonl"), linesOf(range(1, FIRST_FILE)));
  await Deno.writeTextFile(join(folder, "part-2.jsonl"), linesOf(range(FIRST_FILE + 1, count)));
  await Deno.writeTextFile(log, "");
  const template = {
    n: "record.sequence_number",
    note: `record.sequence_number in [${bad}] ? "bad" : "good"`,
  };
  return {
    specs: {
      "pushed": { source: "shop" },
      "generate": { source: { generate: { count, rate: 2, template } } },
      "file": { node: 1, source: { file: join(folder, "part-*.jsonl") } },
      "followed-file": { node: 2, source: { file: { path: log, follow: true } } },
      "http": { source: { http: {} } },
      "poll": {
        source: { poll: { url: `http://127.0.0.1:${api.addr.port}/`, interval: "500ms" } },
      },
      "kafka": { source: { kafka: { brokers: [broker], topic } } },
      "postgres": { source: { postgres: { url: server.url, table: "t" } } },
      "postgres-changes": { source: { postgres_changes: { url: server.url, tables: ["t"] } } },
      "mysql": { source: { mysql: { url: mysql.url, table: "t" } } },
      "mysql-changes": { source: { mysql_changes: { url: mysql.url, tables: ["t"] } } },
      "s3": { source: { s3: { ...s3.options, follow: true, interval: "1s" } } },
      ...nats && { nats: { source: { nats: { url: nats.url, stream } } } },
      ...redis && { redis: { source: { redis: { url: redis.url, stream, field: "data" } } } },
    },

    async growTo(last: number, via: ClusterNode): Promise<void> {
      const first = size + 1;
      const numbers = range(first, last);
      size = last;
      await run(`insert into t values ${numbers.map((n) => `(${n}, '${noteOf(n)}')`)}`);
      await Deno.writeTextFile(log, linesOf(numbers), { append: true });
      s3.put(`${String(first).padStart(4, "0")}.jsonl`, linesOf(numbers));
      for (const server of [nats, redis]) await server?.add(stream, numbers.map(textOf));
      await producer.send({
        messages: numbers.map((n) => ({ topic, partition: n % 2, value: Buffer.from(textOf(n)) })),
      });
      await retry(`a push up to ${last}`, async () => {
        const payloadOf = ({ sequence }: { sequence: number }) => textOf(sequence);
        assert.ok(await pushRecords(via.client, "shop", 0, [first, last], payloadOf, () => {}));
      });
      for (const n of numbers) {
        await retry(`post ${n}`, () => post(via, n, { name: "http", note: noteOf(n) }));
      }
    },
  };
}
