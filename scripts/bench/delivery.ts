import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { PROTOS } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { createPipeline } from "../../tests/support/user_pipelines.ts";
import { type Processor, UserService } from "../../tests/support/user_services.ts";
import { PROGRAM, type Program } from "../program.ts";
import { compareWithBaseline } from "./support/baseline.ts";
import type { Bench } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { startRawSink, startRawTransform } from "./support/raw_services.ts";
import {
  encodeBatches,
  pushBatches,
  type RecordLoad,
  scaleLoad,
  SOURCE,
} from "./support/record_source.ts";
import { formatRun, measure, type RecordRun } from "./records.ts";
import { findBaseline } from "./support/versions.ts";

const LOADS: readonly RecordLoad[] = [
  { payloadBytes: 200, batchSize: 500, recordCount: 200_000 },
  { payloadBytes: 10_000, batchSize: 500, recordCount: 20_000 },
];

const transform: Processor = ({ input_batch }) => ({
  results: (input_batch?.records ?? []).map((record) => ({
    original_id: record.id,
    status: "TRANSFORM_STATUS_SUCCESS",
    output_records: [{ ...record, record_type: "bench" }],
  })),
});

type Services = Readonly<Record<"startTransform" | "startSink", () => Promise<UserService>>>;

/** They run in this process. Those that decode records need more CPU than the node. */
const SERVICES: Readonly<Record<string, Services>> = {
  raw: { startTransform: startRawTransform, startSink: startRawSink },
  decoding: {
    startTransform: () => UserService.transform(transform),
    startSink: () => UserService.sink(() => ({ status: "WRITE_STATUS_SUCCESS" })),
  },
};

export const delivery: Bench = {
  name: "delivery",
  title: "records through a transform and a sink, until their offsets are committed",
  async run({ scale, rounds }) {
    const works = LOADS.flatMap((load) =>
      Object.entries(SERVICES).map(([kind, services]) => ({
        name: `${load.payloadBytes} bytes, ${kind} services`,
        run: (program: Program) => measureNode(scaleLoad(load, scale), services, program),
      }))
    );
    const baseline = findBaseline();
    if (baseline !== undefined) {
      return await compareWithBaseline(baseline, rounds, (it) => it, works);
    }
    const rows = [["load", "records/s", "CPU µs/record", "resident MB"]];
    for (const { name, run } of works) rows.push([name, ...formatRun(await run(PROGRAM))]);
    return rows;
  },
};

async function measureNode(
  load: RecordLoad,
  services: Services,
  program: Program,
): Promise<RecordRun> {
  const cluster = await startNodes(1, {}, program);
  const node = cluster.node(1);
  using client = new GrpcClient(node.addresses.grpc);
  using map = await services.startTransform();
  using sink = await services.startSink();
  try {
    const edges = [[SOURCE, "map"], ["map", "sink"]] as const;
    await createPipeline(client, { id: "bench", edges, services: { map, sink } });
    const batches = encodeBatches(load);
    const committed = batches.map((partition) => partition.length * load.batchSize);
    return await measure(node.process.pid, load, async () => {
      await pushBatches(client, batches, load);
      await untilCommitted(client, committed);
    });
  } finally {
    await cluster.dispose();
  }
}

async function untilCommitted(client: GrpcClient, expected: readonly number[]): Promise<void> {
  await until("all offsets are committed", async () => {
    const { offsets } = await client.call(PROTOS.checkpoint.GetSourceOffset, { source_id: SOURCE });
    return expected.every((offset, partition) => Number(offsets[partition]) >= offset) || undefined;
  });
}
