import type { TestCluster } from "../../tests/support/cluster.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { createPipeline } from "../../tests/support/user_pipelines.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { createPipeline as createWebhookPipeline, postRecord } from "./blocked.ts";
import { startNodes } from "./support/clusters.ts";
import { JetStream } from "./support/jetstream.ts";
import {
  encodeBatches,
  pushBatches,
  type RecordLoad,
  scaleLoad,
  SOURCE,
} from "./support/record_source.ts";
import { secondsOf } from "./support/services.ts";
import { startOptional } from "./support/tools.ts";
import { usageOf } from "./support/usage.ts";

const NODES = 3;
const LOAD: RecordLoad = { payloadBytes: 200, batchSize: 100, recordCount: 1_000_000 };
/** JetStream gets a share of the load, since it takes minutes for all. */
const JETSTREAM_SHARE = 0.05;
const WEBHOOKS = 500;

/** NaN for what a program has no figure. */
type Run = { readonly rate: number; readonly webhookMs: number; readonly holderBytes: number };

export const copies: Bench = {
  name: "copies",
  title: `records that ${NODES} nodes accept durably; medians of alternating runs`,
  async run({ scale, rounds }) {
    const programs = [
      { name: "two copies", run: () => measureNodes(2, scale), runs: [] as Run[] },
      { name: "one copy", run: () => measureNodes(1, scale), runs: [] as Run[] },
      { name: "JetStream, 3 replicas", run: () => measureJetStream(scale), runs: [] as Run[] },
    ];
    for (let round = 0; round < rounds; round++) {
      for (const { run, runs } of programs) runs.push(await run());
    }
    const median = (runs: readonly Run[], field: keyof Run) =>
      percentile(runs.map((run) => run[field]), 0.5);
    const ours = median(programs[0]?.runs ?? [], "rate");
    return [
      ["program", "records/s", "two copies are", "ms per webhook", "MB of the largest other node"],
      ...programs.map(({ name, runs }) => [
        name,
        format(median(runs, "rate")),
        `${format(ours / median(runs, "rate"), 2)} x`,
        format(median(runs, "webhookMs"), 2),
        format(median(runs, "holderBytes") / 1e6),
      ]),
    ];
  },
};

async function measureNodes(copies: number, scale: number): Promise<Run> {
  const load = scaleLoad(LOAD, scale);
  // No service takes the records, so the buffer must hold them all.
  const room = String(2 * LOAD.recordCount * Math.max(1, Math.ceil(scale)));
  const cluster = await startNodes(NODES, {
    CONVEYOR_RECORDS__COPIES: String(copies),
    CONVEYOR_BUFFER__MAX_TOTAL_RECORDS: room,
    CONVEYOR_BUFFER__MAX_PER_STAGE: room,
  });
  using client = new GrpcClient(cluster.node(1).addresses.grpc);
  try {
    await createPipeline(client, { id: "bench", edges: [[SOURCE, "sink"]], services: {} });
    const batches = encodeBatches(load);
    const seconds = await secondsOf(() => pushBatches(client, batches, load));
    const others = cluster.others(cluster.node(1));
    const holderBytes = Math.max(...others.map((it) => usageOf(it.process.pid).residentBytes));
    const webhookMs = await measureWebhooks(cluster, Math.ceil(WEBHOOKS * scale));
    return { rate: load.recordCount / seconds, webhookMs, holderBytes };
  } finally {
    await cluster.dispose();
  }
}

/** The median time of a post, one at a time. */
async function measureWebhooks(cluster: TestCluster, count: number): Promise<number> {
  const node = cluster.node(1);
  await createWebhookPipeline(node, "hooks", { service_selector: { service_name: "absent" } });
  const times: number[] = [];
  for (let i = 0; i < count; i++) times.push(await secondsOf(() => postRecord(node, "hooks")));
  return percentile(times, 0.5) * 1_000;
}

async function measureJetStream(scale: number): Promise<Run> {
  const load = scaleLoad(LOAD, scale * JETSTREAM_SHARE);
  const server = await startOptional(() => JetStream.start(NODES));
  try {
    const seconds = server === undefined ? NaN : await secondsOf(() => server.publish(load));
    return { rate: load.recordCount / seconds, webhookMs: NaN, holderBytes: NaN };
  } finally {
    await server?.dispose();
  }
}
