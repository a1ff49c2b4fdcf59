// The same rows in every system that a built-in source reads, and a database for their output.

import assert from "node:assert/strict";
import { Admin } from "@platformatic/kafka";
import { join } from "@std/path";
import postgres from "postgres";
import { freeAddress } from "../../../scripts/ports.ts";
import { once, rows, writeManifest } from "../../support/jobs.ts";
import { MockRegistry } from "../../support/kafka/mock_registry.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { TcpProxy } from "../../support/network/tcp_proxy.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { createTopic } from "../../support/shared_servers.ts";

export const ROW_COUNT = 3;

const valuesWith = (bytes: string) =>
  `(1, 1.50, 2.0, '2026-03-01', ${bytes}), (2, 3.00, 4.0, '2026-03-02', null), (3, null, null, null, null)`;

export type Systems = {
  /** As in a manifest, by name. */
  readonly sources: Readonly<Record<string, object>>;
  readonly sql: postgres.Sql;
  pipelinesOf(run: string): string[];
  fill(): Promise<void>;
  empty(): Promise<void>;
  setSink(state: "up" | "down"): Promise<void>;
  writePipelines(run: string, node?: number): Promise<string>;
  outputOf(run: string): Promise<Record<string, string[]>>;
};

export async function startSystems(stack: AsyncDisposableStack, folder: string): Promise<Systems> {
  const settings = ["wal_level = logical", "max_replication_slots = 30"];
  const server = stack.use(await TestPostgres.start("server", { settings }));
  const sql = stack.adopt(postgres(server.url, { onnotice() {} }), (it) => it.end());
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  const s3 = stack.use(new MockS3());
  const registry = { url: stack.use(new MockRegistry()).url };
  const { broker, name: topic } = stack.use(await createTopic());
  const admin = stack.adopt(
    new Admin({ clientId: "test", bootstrapBrokers: [broker] }),
    (it) => it.close(),
  );
  const nats = stack.use(await TestNats.start());
  const redis = stack.use(await TestRedis.start());
  const stream = await nats.createStream();
  let items: object[] = [];
  const api = stack.use(
    Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => Response.json(items)),
  );
  const at = { host: "127.0.0.1", port: Number(freeAddress().split(":")[1]) };
  let proxy: TcpProxy | undefined;
  stack.defer(() => proxy?.close());
  const parquet = join(folder, "in.parquet");
  const log = join(folder, "in.jsonl");
  const kafka = { brokers: [broker], topic, registry };
  const sources: Record<string, object> = {
    file: { file: parquet },
    followed_file: { file: { path: log, follow: true } },
    s3: { s3: s3.options },
    followed_s3: { s3: { ...s3.options, follow: true } },
    kafka: { kafka },
    nats: { nats: { url: nats.url, stream } },
    redis: { redis: { url: redis.url, stream, field: "data" } },
    postgres: { postgres: { url: server.url, table: "polled", cursor: ["id"] } },
    postgres_changes: { postgres_changes: { url: server.url, tables: ["logged"] } },
    mysql: { mysql: { url: mysql.url, table: "polled", cursor: ["id"] } },
    mysql_changes: { mysql_changes: { url: mysql.url, tables: ["logged"] } },
    poll: { poll: { url: `http://127.0.0.1:${api.addr.port}/` } },
    generate: { generate: { count: ROW_COUNT, rate: 1_000 } },
  };
  const pipelineOf = (run: string, name: string) => `${run}-${name}`.replaceAll("_", "-");
  return {
    sources,
    sql,
    pipelinesOf: (run: string) => Object.keys(sources).map((name) => pipelineOf(run, name)),

    async fill() {
      for (const table of ["polled", "logged"]) {
        const create = `drop table if exists ${table}; create table ${table}
          (id int primary key, price numeric(10,2), ratio double precision, day date,`;
        await sql.unsafe(
          `${create} data bytea); insert into ${table} values ${valuesWith("'\\xff00'")}`,
        );
        await mysql.run(
          `${create} data blob); insert into ${table} values ${valuesWith("x'ff00'")}`,
        );
      }
      const sinks = [
        { file: { path: parquet, replace: true } },
        { kafka: { ...kafka, registry: { ...registry, register: true } } },
      ];
      await writeManifest(
        folder,
        JSON.stringify({ source: sources.postgres, sinks }).slice(1, -1),
        "fill",
      );
      const { code, err } = await once(folder, [], "fill");
      assert.equal(code, 0, err);
      s3.put("in.parquet", await Deno.readFile(parquet));
      await Deno.writeTextFile(log, rows(1, ROW_COUNT));
      items = Array.from({ length: ROW_COUNT }, (_, i) => ({ id: i + 1 }));
      for (const queue of [nats, redis]) {
        await queue.add(
          stream,
          items.map((it) => JSON.stringify(it)),
        );
      }
    },

    /** In ways that give the readers of changes no new record. */
    async empty() {
      await Deno.remove(parquet);
      await Deno.remove(log);
      s3.objects.clear();
      items = [];
      await nats.manager.streams.purge(stream);
      await redis.run("XTRIM", stream, "MAXLEN", "0");
      await admin.deleteRecords({
        topics: [{ name: topic, partitions: [{ partition: 0, offset: -1n }] }],
      });
      await sql`delete from polled`;
      await sql.unsafe("drop table logged");
      await mysql.run("set sql_log_bin = 0; delete from polled; delete from logged");
    },

    async setSink(state: "up" | "down") {
      await proxy?.close();
      proxy = state === "up" ? await TcpProxy.listen(at, { ...at, port: server.port }) : undefined;
    },

    /** Writes `RUN.yaml`, with a pipeline from each source to a new table. `node` reads the files. */
    async writePipelines(run: string, node?: number): Promise<string> {
      const url = `postgres://postgres@127.0.0.1:${at.port}/postgres`;
      const documents = Object.entries(sources).map(([name, source]) =>
        JSON.stringify({
          apiVersion: "conveyor.etl/v1",
          kind: "Pipeline",
          metadata: { name: pipelineOf(run, name) },
          spec: {
            ..."file" in source && { node },
            source,
            sink: { postgres: { url, table: `${run}_${name}`, create: true, deletes: false } },
          },
        })
      );
      const path = join(folder, `${run}.yaml`);
      await Deno.writeTextFile(path, documents.join("\n---\n"));
      return path;
    },

    /** By source: the columns with their types, then the rows. */
    async outputOf(run: string): Promise<Record<string, string[]>> {
      const output: Record<string, string[]> = {};
      for (const name of Object.keys(sources)) {
        const table = `${run}_${name}`;
        const columns = await sql`select attname || ' ' || format_type(atttypid, atttypmod) as text
          from pg_attribute where attrelid = ${table}::regclass and attnum > 0 order by attnum`;
        const written = await sql.unsafe(`select t::text as text from ${table} t order by 1`);
        output[name] = [...columns, ...written].map(({ text }) => text);
      }
      return output;
    },
  };
}
