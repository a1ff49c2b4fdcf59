// What a node of a release knows of work queues and a polled table. The check gives it the same inputs again.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { run } from "../support/commands.ts";
import { TestMysql } from "../support/mysql/start.ts";
import { TestNode } from "../support/nodes.ts";
import { TestNats } from "../support/servers/nats.ts";
import { TestRedis } from "../support/servers/redis.ts";
import { until } from "../support/until.ts";
import { applyTo } from "./release.ts";
import { listProblems } from "./released_problems.ts";

/** In the folder of a release. Those before 0.8.0 have none. */
export const SOURCES_ARCHIVE = "sources.tar.gz";

const STREAM = "jobs";
/** The id of a message of NATS has its time, so the archive has the server's folder. */
const NATS_FOLDER = "jetstream";

const SOURCES: Readonly<Record<string, object>> = {
  nats: { nats: { url: { env: "NATS_URL" }, stream: STREAM, consumer: "loader" } },
  redis: { redis: { url: { env: "REDIS_URL" }, stream: STREAM, group: "loader", field: "data" } },
  table: { mysql: { url: { env: "MYSQL_URL" }, table: "t", cursor: ["day"], interval: "200ms" } },
};

type Servers = { readonly nats: TestNats; readonly redis: TestRedis; readonly mysql: TestMysql };

/** Redis and the table have the records 1 and 2. */
async function startServers(stack: AsyncDisposableStack): Promise<Servers> {
  const nats = stack.use(await TestNats.start());
  const redis = stack.use(await TestRedis.start());
  const mysql = stack.use(await TestMysql.start("MariaDB"));
  for (const n of [1, 2]) await redis.run("XADD", STREAM, `${n}-0`, "data", `{"n":${n}}`);
  await mysql.run(`create table t (n int primary key, day int not null);
    insert into t values (1, 1), (2, 2)`);
  return { nats, redis, mysql };
}

async function startNode(
  stack: AsyncDisposableStack,
  program: Program,
  { nats, redis, mysql }: Servers,
): Promise<TestNode> {
  const env = { NATS_URL: nats.url, REDIS_URL: redis.url, MYSQL_URL: mysql.url };
  return stack.adopt(await TestNode.start({ dataDir: "data", env, program }), (it) => it.crash());
}

async function untilSinkHas(program: Program, name: string, count: number): Promise<string[]> {
  let text = "";
  return await until(`${name} has ${count} records`, async () => {
    text = await Deno.readTextFile(join(program.cwd, `${name}.jsonl`)).catch(() => "");
    const lines = text.split("\n").slice(0, -1);
    return lines.length >= count ? lines : undefined;
  }, { state: () => text });
}

export async function fillSources(program: Program): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const servers = await startServers(stack);
  const { nats } = servers;
  await nats.createStream({ name: STREAM });
  await nats.add(STREAM, ['{"n":1}', '{"n":2}']);
  await nats.server.stop("SIGTERM");
  await run("cp", "-r", join(nats.server.folder, NATS_FOLDER), program.cwd);
  await nats.server.start();

  const node = await startNode(stack, program, servers);
  const specs = Object.entries(SOURCES)
    .map(([name, source]) => [name, { source, sink: { file: `${name}.jsonl` } }]);
  await applyTo(node, program, Object.fromEntries(specs));
  for (const name of Object.keys(SOURCES)) await untilSinkHas(program, name, 2);
  // A stop commits the positions.
  await node.stop();
}

export async function checkSources(program: Program): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const servers = await startServers(stack);
  const { nats, redis, mysql } = servers;
  await nats.server.stop();
  await run("cp", "-r", join(program.cwd, NATS_FOLDER), nats.server.folder);
  await nats.server.start();
  await until("NATS has its stream", () => nats.count(STREAM).catch(() => undefined));
  // The brokers have no consumers, so they deliver all three messages.
  await nats.add(STREAM, ['{"n":3}']);
  await redis.run("XADD", STREAM, "3-0", "data", '{"n":3}');
  await mysql.run("insert into t values (3, 3)");

  const node = await startNode(stack, program, servers);
  for (const name of Object.keys(SOURCES)) {
    const lines = await untilSinkHas(program, name, 3);
    assert.deepEqual(lines.map((line) => JSON.parse(line).n), [1, 2, 3], name);
  }
  // With other hashes of its columns or last rows, the table would count as changed.
  assert.ok(!(await listProblems(node, program)).some((it) => it.startsWith("table ")));
}
