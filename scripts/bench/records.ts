import type { TestCluster } from "../../tests/support/cluster.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { createPipeline } from "../../tests/support/user_pipelines.ts";
import type { Sample } from "./support/baseline.ts";
import { type Bench, format } from "./bench.ts";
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

const LOADS: readonly RecordLoad[] = [
  { payloadBytes: 200, batchSize: 1, recordCount: 20_000 },
  { payloadBytes: 200, batchSize: 100, recordCount: 200_000 },
  { payloadBytes: 200, batchSize: 1_000, recordCount: 200_000 },
  { payloadBytes: 10_000, batchSize: 100, recordCount: 20_000 },
];

/** No service takes the records, so the buffer must hold them all. */
export const LARGE_BUFFER = {
  CONVEYOR_BUFFER__MAX_TOTAL_RECORDS: "1000000",
  CONVEYOR_BUFFER__MAX_PER_STAGE: "1000000",
};

const COLUMNS = ["records/s", "CPU µs/record", "resident MB"];

export const records: Bench = {
  name: "records",
  title: "records that one node accepts durably",
  async run({ scale }) {
    const rows = [["load", ...COLUMNS, ...COLUMNS.map((column) => `JetStream ${column}`)]];
    for (const load of LOADS) {
      const scaled = scaleLoad(load, scale);
      const name = `${load.payloadBytes} bytes, batches of ${load.batchSize}`;
      rows.push([name, ...await measureNode(scaled), ...await measureJetStream(scaled)]);
    }
    return rows;
  },
};

async function measureNode(load: RecordLoad): Promise<string[]> {
  const cluster = await startNodes(1, LARGE_BUFFER);
  using client = new GrpcClient(cluster.node(1).addresses.grpc);
  try {
    await createPipeline(client, { id: "bench", edges: [[SOURCE, "sink"]], services: {} });
    const batches = encodeBatches(load);
    return formatRun(await measure(pidOf(cluster), load, () => pushBatches(client, batches, load)));
  } finally {
    await cluster.dispose();
  }
}

async function measureJetStream(load: RecordLoad): Promise<string[]> {
  const server = await startOptional(() => JetStream.start());
  if (server === undefined) return COLUMNS.map(() => "-");
  try {
    return formatRun(await measure(server.pid, load, () => server.publish(load)));
  } finally {
    await server.dispose();
  }
}

/** Throughput of `work`, with the CPU time and memory of process `pid`. */
export async function measure(
  pid: number,
  { recordCount }: RecordLoad,
  work: () => Promise<void>,
): Promise<RecordRun> {
  const before = usageOf(pid).cpuSeconds;
  const seconds = await secondsOf(work);
  const { cpuSeconds, residentBytes } = usageOf(pid);
  const serverMicros = (cpuSeconds - before) * 1e6 / recordCount;
  return { value: recordCount / seconds, serverMicros, residentBytes };
}

/** `value`: records per second. */
export type RecordRun = Sample & { readonly residentBytes: number };

export function formatRun({ value, serverMicros, residentBytes }: RecordRun): string[] {
  return [format(value), format(serverMicros, 1), format(residentBytes / 1e6)];
}

function pidOf(cluster: TestCluster): number {
  return cluster.node(1).process.pid;
}
