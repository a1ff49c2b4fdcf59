import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import postgres from "postgres";
import { withNodes } from "../support/cluster.ts";
import { rows } from "../support/jobs.ts";
import { TestNats } from "../support/servers/nats.ts";
import { TestRedis } from "../support/servers/redis.ts";
import { connectWhenOpen, freePort } from "../support/servers/server_process.ts";
import { createDatabase } from "../support/shared_servers.ts";
import { until } from "../support/until.ts";
import { applyManifest } from "./webhooks.ts";

const PART = 500;

Deno.test("streams and sockets deliver each record once while the nodes are killed in turn", () =>
  withNodes({}, async (cluster) => {
    await using nats = await TestNats.start();
    await using redis = await TestRedis.start();
    await using database = await createDatabase();
    await using stack = new AsyncDisposableStack();
    const sql = stack.adopt(postgres(database.url), (it) => it.end());
    const ports = cluster.nodes.map(() => freePort());
    const envOf = (index: number): Record<string, string> => {
      const address = `127.0.0.1:${ports[index]}`;
      return { LISTEN: address, CONVEYOR_STEPS__LISTEN: address };
    };
    await Promise.all(cluster.nodes.map((node, i) => node.start({ env: envOf(i) })));
    const stream = await nats.createStream();
    const sources = {
      nats: { url: nats.url, stream },
      redis: { url: redis.url, stream, field: "data" },
      socket: { listen: { env: "LISTEN" } },
    };
    const manifests = Object.entries(sources).map(([name, options]) => {
      const sink = { postgres: { url: database.url, table: name, exactlyOnce: true } };
      const spec = { source: { [name]: options }, sink };
      return JSON.stringify({
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name },
        spec,
      });
    });
    for (const name of Object.keys(sources)) await sql`create table ${sql(name)} (id int)`;
    await applyManifest(cluster, manifests.join("\n---\n"));
    for (const [i, node] of cluster.nodes.entries()) {
      const count = (i + 1) * PART;
      const lines = rows(count - PART + 1, count);
      const connection = await connectWhenOpen(ports[(i + 1) % ports.length]!);
      for (const server of [nats, redis]) await server.add(stream, lines.trim().split("\n"));
      await ReadableStream.from([Buffer.from(lines)]).pipeTo(connection.writable);
      await node.kill();
      for (const name of Object.keys(sources)) {
        const rowCount = await until(`${count} ids of ${name}`, async () => {
          const found = await sql`select id from ${sql(name)}`;
          return new Set(found.map(({ id }) => id)).size === count ? found.length : undefined;
        }, { everyMs: 200 });
        assert.equal(rowCount, count, name);
      }
      await node.start({ peers: null, env: envOf(i) });
    }
  }));
