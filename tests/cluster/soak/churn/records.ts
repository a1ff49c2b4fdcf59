// Churn that carries records.

import { join } from "@std/path";
import { freeAddress } from "../../../../scripts/ports.ts";
import { PROTOS } from "../../../support/cluster.ts";
import { sleep, until } from "../../../support/until.ts";
import type { Churn, World } from "./churn.ts";
import {
  createPipeline,
  push,
  service,
  startSink,
  toLines,
  waitForArrival,
  waitUntilFinished,
} from "./pipeline.ts";
import { Registration } from "./registration.ts";

const BATCH = 20;
const PARTITIONS = 4;
/** Time in which a node could send waiting records to the wrong service. */
const EXPOSURE_MS = 500;

/** A sink that lives as long as the run. Returns its name. */
async function startLastingSink(world: World): Promise<string> {
  const name = world.freshName("sink");
  const { port } = world.cleanup.use(await startSink(world, name));
  world.cleanup.use(await Registration.start(world, name, "SINK", port));
  return name;
}

/** Pushes batches by gRPC into one pipeline that lasts for the whole run. */
const batches: Churn = {
  name: "batches",
  everyMs: 500,
  async prepare(world) {
    const name = world.freshName("source");
    const sink = await startLastingSink(world);
    const source = world.cleanup.use(await Registration.start(world, name, "SOURCE"));
    await createPipeline(world, "stream", { source: service(name), sink: service(sink) });
    return async (round) => {
      const ids = world.tally.create(sink, BATCH);
      const first = 1 + Math.floor(round / PARTITIONS) * BATCH;
      await push(world, ids, { sourceId: source.id, partition: round % PARTITIONS, first });
      await waitForArrival(world, ids);
    };
  },
};

/** Writes files for one pipeline that lasts for the whole run, and removes them after delivery. */
const files: Churn = {
  name: "files",
  everyMs: 1_000,
  async prepare(world) {
    const inbox = join(world.folder, "in");
    await Deno.mkdir(inbox);
    const sink = await startLastingSink(world);
    const source = { builtin: "file", config: { path: join(inbox, "*.jsonl") } };
    await createPipeline(world, "inbox", { source, sink: service(sink), nodeId: 1 });
    return async () => {
      const ids = world.tally.create(sink, BATCH);
      const path = join(inbox, `${world.freshName("file")}.jsonl`);
      await Deno.writeTextFile(`${path}.new`, toLines(ids));
      await Deno.rename(`${path}.new`, path);
      await waitForArrival(world, ids);
      await waitUntilFinished(world, "inbox");
      await Deno.remove(path);
    };
  },
};

/** A new pipeline from an `http` source to a `file` sink. */
const webhooks: Churn = {
  name: "pipelines of webhooks",
  everyMs: 4_000,
  prepare: (world) => async (round) => {
    const id = world.freshName("hooks");
    const path = join(world.folder, `${id}.jsonl`);
    const readLines = async (): Promise<string[]> =>
      (await Deno.readTextFile(path).catch(() => "")).split("\n").slice(0, -1);
    try {
      await using _pipeline = await createPipeline(world, id, {
        source: { builtin: "http" },
        sink: { builtin: "file", config: { path } },
        nodeId: 1 + round % 3,
      });
      for (const key of ["first", "second"]) {
        const body = toLines(world.tally.create(id, BATCH));
        await world.clients.post(`/push/${id}`, body, key);
        // A client that has missed the response sends its request again.
        if (key === "first") await world.clients.post(`/push/${id}`, body, key);
      }
      const isComplete = async () => (await readLines()).length >= 2 * BATCH || undefined;
      await until(`the records of ${id} are in its file`, isComplete, { everyMs: 250 });
      await waitUntilFinished(world, id);
    } finally {
      for (const line of await readLines()) world.tally.receive(id, JSON.parse(line).id);
      await Deno.remove(path).catch(() => {});
    }
  },
};

/** A new pipeline of services. Its sink crashes, and a service of another name takes the port. */
const takeovers: Churn = {
  name: "pipelines of services",
  everyMs: 4_000,
  prepare(world) {
    const ports = [freeAddress(), freeAddress()].map((address) => Number(address.split(":")[1]));
    return (round) => takeOver(world, ports[round % 2]!, ports[(round + 1) % 2]!);
  },
};

async function takeOver(world: World, port: number, otherPort: number): Promise<void> {
  const id = world.freshName("orders");
  const sourceName = world.freshName("source");
  const sinkName = world.freshName("sink");
  const strangerName = world.freshName("stranger");
  await using stack = new AsyncDisposableStack();
  const source = await Registration.start(world, sourceName, "SOURCE");
  stack.defer(async () => {
    await world.clients.callOnce(PROTOS.checkpoint.DeleteOffsets, { source_id: source.id });
  });
  stack.use(source);
  const stages = { source: service(sourceName), sink: service(sinkName) };
  stack.use(await createPipeline(world, id, stages));
  const send = async (partition: number, first = 1): Promise<string[]> => {
    const ids = world.tally.create(sinkName, BATCH);
    await push(world, ids, { sourceId: source.id, partition, first });
    return ids;
  };

  const sink = stack.use(await startSink(world, sinkName, port));
  const registration = stack.use(await Registration.start(world, sinkName, "SINK", port));
  await waitForArrival(world, await send(0));
  await waitUntilFinished(world, id);
  await registration.abandon();
  sink.crash();

  stack.use(await startSink(world, strangerName, port));
  stack.use(await Registration.start(world, strangerName, "SINK", port));
  const waiting = [...await send(0, 1 + BATCH), ...await send(1)];
  await sleep(EXPOSURE_MS);

  stack.use(await startSink(world, sinkName, otherPort));
  stack.use(await Registration.start(world, sinkName, "SINK", otherPort));
  await waitForArrival(world, waiting);
  await waitUntilFinished(world, id);
}

export const RECORD_CHURN: readonly Churn[] = [batches, files, webhooks, takeovers];
