/** Jobs with NATS, Redis and MongoDB. Both programs wait for the server's ack of every record. */
import { join } from "@std/path";
import { eachVersion } from "../support/versions.ts";
import { isMet } from "../../../tests/support/needs/mod.ts";
import { TestMongo } from "../../../tests/support/servers/mongodb.ts";
import { TestNats } from "../../../tests/support/servers/nats.ts";
import { TestRedis } from "../../../tests/support/servers/redis.ts";
import { MissingTool } from "../support/tools.ts";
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
  writeLines,
} from "./job.ts";

const BATCHING = { count: 1_000, period: "100ms" };

type Setup = {
  readonly server: AsyncDisposable;
  readonly spec: { readonly source: object; readonly sink: object };
  readonly bento: { readonly input: object; readonly output: object };
  /** Prepares an empty target for the next run. */
  reset(): Promise<unknown>;
  countWritten(): Promise<number>;
};

export const natsJob: Job = {
  name: "nats",
  title: "JetStream to JetStream, with filter and set",
  records: 400_000,
  async prepare(dir, count) {
    await requireServers("queues");
    const server = await TestNats.start();
    const { url } = server;
    await server.createStream({ name: "in" });
    await server.createStream({ name: "out" });
    await fill(count, (lines) => server.add("in", lines));
    const headers = { "Nats-Msg-Id": "${! @nats_sequence_stream }" };
    return toRuns(dir, count, {
      server,
      spec: { source: { nats: { url, stream: "in" } }, sink: { nats: { url, subject: "out" } } },
      bento: {
        input: { nats_jetstream: { urls: [url], subject: "in", max_ack_pending: 10_000 } },
        // This output has no batches.
        output: { nats_jetstream: { urls: [url], subject: "out", headers, max_in_flight: 1_024 } },
      },
      async reset() {
        await server.manager.streams.delete("out");
        await server.createStream({ name: "out" });
      },
      countWritten: () => server.count("out"),
    });
  },
};

export const redisJob: Job = {
  name: "redis",
  title: "Redis stream to Redis stream, with filter and set",
  records: 400_000,
  async prepare(dir, count) {
    await requireServers("queues");
    const server = await TestRedis.start();
    const { url } = server;
    await fill(count, (lines) => server.add("in", lines));
    const shared = { url, body_key: "data" };
    const group = { consumer_group: "bench", client_id: "bench" };
    const metadata = { exclude_prefixes: ["redis_"] };
    return toRuns(dir, count, {
      server,
      spec: {
        source: { redis: { url, stream: "in", field: "data" } },
        sink: { redis: { url, stream: "out", field: "data" } },
      },
      bento: {
        input: { redis_streams: { ...shared, ...group, streams: ["in"], limit: BATCHING.count } },
        output: { redis_streams: { ...shared, stream: "out", metadata, batching: BATCHING } },
      },
      async reset() {
        await server.run("DEL", "out");
        await server.run("XGROUP", "DESTROY", "in", "bench");
      },
      countWritten: () => server.run<number>("XLEN", "out"),
    });
  },
};

export const mongodbJob: Job = {
  name: "mongodb",
  title: "JSON lines to inserts in MongoDB, with filter and set",
  records: 400_000,
  async prepare(dir, count) {
    await requireServers("mongodb");
    const server = await TestMongo.start();
    const { url } = server;
    const path = join(dir, "in.jsonl");
    await writeLines(path, count, (id) => JSON.stringify(orderOf(id)));
    const target = server.database.collection("out");
    return toRuns(dir, count, {
      server,
      spec: { source: { file: path }, sink: { mongodb: { url, collection: "out" } } },
      bento: {
        input: { batched: { child: { file: { paths: [path] } }, policy: BATCHING } },
        output: {
          mongodb: {
            url,
            database: "shop",
            collection: "out",
            operation: "insert-one",
            document_map: "root = this",
            write_concern: { w: "majority", j: true, w_timeout: "30s" },
          },
        },
      },
      reset: () => target.drop(),
      countWritten: () => target.estimatedDocumentCount(),
    });
  },
};

async function requireServers(need: "queues" | "mongodb"): Promise<void> {
  if (await isMet(need)) return;
  throw new MissingTool(`its server is not installed; run \`deno task test:install ${need}\``);
}

async function fill(count: number, add: (lines: string[]) => Promise<unknown>): Promise<void> {
  for (let id = 1; id <= count; id += 2_000) {
    const length = Math.min(2_000, count - id + 1);
    await add(Array.from({ length }, (_, i) => JSON.stringify(orderOf(id + i))));
  }
}

function toRuns(dir: string, count: number, setup: Setup): Awaited<ReturnType<Job["prepare"]>> {
  const checked = (name: string, start: () => Promise<Run>) => async (): Promise<Run> => {
    await setup.reset();
    const run = await start();
    expectCount(name, await setup.countWritten(), keptOf(count));
    return run;
  };
  const config = { ...setup.bento, pipeline: { processors: [{ mapping: BENTO_MAPPING }] } };
  // Bento exits by itself at the end of a file.
  const isDone = "file" in setup.spec.source
    ? undefined
    : async (): Promise<boolean> => await setup.countWritten() >= keptOf(count);
  return {
    runs: new Map([
      ...eachVersion((program) => () =>
        runNode(dir, { ...setup.spec, steps: STEPS }, count, program)
      )
        .map(([name, run]) => [name, checked(name, run)] as const),
      ...ifBento(checked("bento", () => runBento(dir, config, isDone))),
    ]),
    [Symbol.asyncDispose]: () => setup.server[Symbol.asyncDispose](),
  };
}
