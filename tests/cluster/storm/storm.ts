// Pushes records through a cluster while nodes, connections, disks and sinks fail.

import { seededRng } from "../../../lib/base/mod.ts";
import type { PipelineConfig } from "../../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import { PROTOS, type TestCluster, withCluster } from "../../support/cluster.ts";
import { type NetLab, withNetLab } from "../../support/network/net_lab.ts";
import { TcpProxy } from "../../support/network/tcp_proxy.ts";
import { retry, sleep, until } from "../../support/until.ts";
import { checkRecords } from "./check_records.ts";
import { CONSECUTIVE, type Numbering, WITH_GAPS } from "./record_numbers.ts";
import { type StormContext, type StormFault, stormSteps } from "./storm_faults.ts";
import { StormSink } from "./storm_sink.ts";
import { StormSource } from "./storm_source.ts";
import { StormTable } from "./storm_table.ts";

const { CreatePipeline } = PROTOS.admin;

export type StormOptions = {
  readonly records: number;
  /** 1 for outages of up to 240 seconds. */
  readonly scale: number;
  readonly seed: number;
  readonly log: (line: string) => void;
};

const NODES = 3;
const PARTITIONS = 4;

/** Sources by id. */
const NUMBERINGS: Readonly<Record<string, Numbering>> = {
  consecutive: CONSECUTIVE,
  gaps: WITH_GAPS,
};

/** Sources of each pipeline: both pipelines take `gaps`. */
const PIPELINES = [
  { id: "both", sources: ["consecutive", "gaps"] },
  { id: "gaps-only", sources: ["gaps"] },
] as const;

/** Short, so that other nodes take over while one is away. */
const ENV = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "4" };

/** Probability that a connection is closed in an interval. */
const MOVES = { intervalMs: 1_000, share: 0.1 };

/** Throws if a record is not accounted for. */
export async function storm({ log, ...rest }: StormOptions): Promise<void> {
  const startedAt = performance.now();
  const options = {
    ...rest,
    log: (line: string) => log(`${((performance.now() - startedAt) / 1_000).toFixed()} s: ${line}`),
  };
  // One more for the node that replaces another one.
  await withNetLab(
    NODES + 1,
    (lab) =>
      withCluster(
        { env: ENV, addresses: lab.addresses.slice(0, NODES) },
        (cluster) => run(cluster, lab, options),
      ),
  );
}

async function run(
  cluster: TestCluster,
  lab: NetLab,
  { records, scale, seed, log }: StormOptions,
): Promise<void> {
  const rng = seededRng(seed);
  const sourceIds = Object.keys(NUMBERINGS);
  const recordCount = Math.ceil(records / sourceIds.length / PARTITIONS);
  const balancer = await TcpProxy.listen({ host: "127.0.0.1", port: 0 }, () => {
    const node = cluster.node(1 + Math.floor(rng.next() * cluster.nodes.length));
    const [host = "", port] = node.addresses.grpc.split(":");
    return { host, port: Number(port) };
  });
  const host = lab.hostIp;
  await using table = await StormTable.start(host);
  const moving = setInterval(() => {
    for (const proxy of [balancer, table.proxy]) {
      proxy?.closeConnections(() => rng.next() < MOVES.share);
    }
  }, MOVES.intervalMs);
  const pipelines = PIPELINES.map(({ id, sources }) => ({
    id,
    sink: new StormSink(recordCount, NUMBERINGS, host),
    partitions: sources.flatMap((sourceId) =>
      Array.from({ length: PARTITIONS }, (_, partition) => `${sourceId}/${partition}`)
    ),
  }));
  const sinks = pipelines.map(({ sink }) => sink);
  const sources = sourceIds.flatMap((sourceId) =>
    Array.from({ length: PARTITIONS }, (_, partition) =>
      new StormSource({
        address: `127.0.0.1:${balancer.port}`,
        sourceId,
        partition,
        recordCount,
        numbering: NUMBERINGS[sourceId] ?? CONSECUTIVE,
        canReplay: partition % 2 === 0,
      }))
  );
  try {
    for (const sink of sinks) await sink.start();
    await createPipelines(cluster, sinks, table);
    const running = Promise.all(sources.map((source) => source.run()));
    running.catch(() => {});
    const context: StormContext = {
      ...{ cluster, lab, pipelines, sources, rng },
      disturbed: new Set(),
      endangered: [],
    };
    await runSteps(stormSteps(scale), context, log);
    await waitForSources(running, sources);
    const streams = sources.reduce((sum, source) => sum + source.streams, 0);
    const repeated = sinks.reduce((sum, sink) => sum + sink.repeated, 0);
    const late = sinks.reduce((sum, sink) => sum + sink.lateBatches, 0);
    log(
      `${recordCount * sources.length} records, ${streams} connections, ${repeated} repeated, ` +
        `${late} late batches`,
    );
    log(await checkRecords(context));
    log(await table.check(recordCount * sources.length));
  } finally {
    clearInterval(moving);
    for (const sink of sinks) sink.stop();
    await balancer.close();
  }
}

/** Each step begins while the sources send records, and gets more of them. */
async function runSteps(
  steps: readonly (readonly StormFault[])[],
  context: StormContext,
  log: (line: string) => void,
): Promise<void> {
  const release = (step: number) => {
    for (const source of context.sources) source.release(step / (steps.length + 1));
  };
  for (const [i, faults] of steps.entries()) {
    release(i + 0.5);
    await sleep(1_000 * context.rng.next());
    log(`${faults.map(({ name }) => name).join("; ")}`);
    const running = Promise.all(faults.map((fault) => fault.run(context)));
    release(i + 1);
    await running;
  }
  release(steps.length + 1);
}

/** Waits until all records are committed. */
async function waitForSources(
  running: Promise<unknown>,
  sources: readonly StormSource[],
): Promise<void> {
  let isDone = false;
  running.finally(() => isDone = true).catch(() => {});
  await until("all records are committed", () => isDone || undefined, {
    everyMs: 200,
    progress: () => sources.reduce((sum, { acked, committed }) => sum + acked + committed, 0),
    state: () => sources.map((it) => `${it.name}: ${it.acked}, ${it.committed}`).join("; "),
  });
  await running;
}

async function createPipelines(
  cluster: TestCluster,
  sinks: readonly StormSink[],
  table: StormTable,
): Promise<void> {
  const create = (id: string, sources: readonly string[], rest: PipelineConfig["stages"] = []) => {
    const stages = sources.map((source) => ({
      id: source,
      stage_type: "STAGE_TYPE_SOURCE" as const,
      service_selector: { service_name: source },
    }));
    const edges = [
      ...sources.map((source) => ({ from_stage: source, to_stage: "keep" })),
      { from_stage: "keep", to_stage: "out" },
    ];
    const config = { id, name: id, enabled: true, stages: [...stages, ...rest], edges };
    return cluster.node(1).client.call(CreatePipeline, { config });
  };
  for (const [i, { id, sources }] of PIPELINES.entries()) {
    await create(id, sources, [
      {
        id: "keep",
        stage_type: "STAGE_TYPE_TRANSFORM",
        builtin: "filter",
        config: { where: "record.json.i % 10 != 3" },
      },
      { id: "out", stage_type: "STAGE_TYPE_SINK", endpoint: sinks[i]?.endpoint ?? null },
    ]);
  }
  // The option is refused until the leader has learned that all nodes know it.
  await retry("the table's pipeline", () => create("table", Object.keys(NUMBERINGS), table.stages));
}
