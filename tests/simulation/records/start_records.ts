/** Runs the real delivery of records on simulated machines. */
import { type Clock, ConveyorError, type Millis, type Timers } from "../../../lib/base/mod.ts";
import {
  Dispatcher,
  PipelineStatsReader,
  RecordRouter,
  SourceManager,
} from "../../../lib/engine/mod.ts";
import { Balancer, ClusterRecords, departWorker } from "../../../lib/engine/node_services.ts";
import type { Node } from "../../../lib/cluster/node/mod.ts";
import { MemoryRecordStore } from "../../support/storage/memory/mod.ts";
import type { Logger } from "../../../lib/base/telemetry/mod.ts";
import { DiskSession } from "../disk.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import type { Host, RecordEnvironment } from "./record_environment.ts";
import type { WriteScheduler } from "../../support/storage/memory/write_scheduler.ts";
import { ON_NODE } from "../../../lib/steps/mod.ts";

/** So small that sources have to wait sometimes. */
const BUFFER = { maxTotalRecords: 60, maxPerStage: 30, backpressureThreshold: 0.8 };

/** Shorter than usual, as the other times of a simulated run. */
const LIMITS = {
  initialBackoffMs: 20,
  maxBackoffMs: 200,
  coolDownMs: 20,
  coolDownMaxMs: 200,
  ownerRetryMs: 100,
};

const STOP_GRACE_MS: Millis = 1_000;

/** This host forgets crashes, since a wait would outlast the run, and leave no move to check. */
const IDLE_HOST: Host = {
  prefersWorkers: false,
  env: () => undefined,
  readThreadTimes: () => ({ cpuMs: 0 }),
  crashCounter: { read: () => 0, write: () => {} },
};

/** One sink, and stores that never fail. */
function plainEnvironment(world: World): RecordEnvironment {
  return {
    buffer: BUFFER,
    limits: LIMITS,
    openStore: (process) =>
      new MemoryRecordStore(process.machine.recordDisk, scheduleInOrder(world, process)),
    connect: (process) => world.sink.connect(process),
  };
}

export async function startRecords(
  world: World,
  process: NodeProcess,
  node: Node,
  { clock, logger, onFatal }: {
    readonly clock: Clock & Timers;
    readonly logger: Logger;
    readonly onFatal: (error: unknown) => void;
  },
): Promise<void> {
  const { nodeId } = process;
  const { buffer, limits, openStore, connect, movesPartitions = true } = world.recordEnvironment ??
    plainEnvironment(world);
  const rng = world.random(`records ${process.name}`);
  const plane = node.controlPlane;
  const system = { clock, timers: clock, rng, logger, plane, nodeId };
  const store = await openStore(process);
  const records = await RecordRouter.start({
    ...system,
    settings: buffer,
    store,
    onFatal,
    ownerTimeoutMs: world.settings.ownerTimeout,
  });
  if (!process.isAlive) return;
  const host = world.recordEnvironment?.hostOf?.(process) ?? IDLE_HOST;
  const stepAccess = {
    files: { resolve: (path: string) => Promise.resolve(path) },
    mode: ON_NODE,
    http: { add: () => () => {} },
    env: host.env,
  };
  const parts = { ...system, records, stepAccess };
  const dispatcher = Dispatcher.start({ ...parts, limits, connect: connect(process) });
  const sources = SourceManager.start({ ...parts, held: dispatcher.held });
  const balancer = Balancer.start({ ...parts, ...host, dispatcher, sources, movesPartitions });
  const stats = new PipelineStatsReader(records, dispatcher);
  const readUsage = () => Promise.reject(new ConveyorError("unimplemented", "not simulated"));
  const cluster = new ClusterRecords({
    ...system,
    records,
    dispatcher,
    balancer,
    stats,
    readUsage,
  });
  const stopDelivery = async () => {
    balancer.stop();
    await sources.stop();
    await dispatcher.stop(STOP_GRACE_MS);
    await records.stop();
  };
  const depart = async (): Promise<void> => {
    if (!await departWorker(parts, stopDelivery)) return;
    world.coverage.count("workers that have left");
    process.machine.isOff = true;
  };
  const stop = process.machine.isWorker ? depart : stopDelivery;
  process.records = { router: records, cluster, balancer, stats, stop };
}

/** The database of records writes one batch after the other. */
function scheduleInOrder(world: World, process: NodeProcess): WriteScheduler {
  const { diskConditions } = process.machine;
  const conditions = {
    get delay() {
      return diskConditions.delay;
    },
    get hangsUntil() {
      return diskConditions.hangsUntil ?? 0;
    },
    failure: 0,
  };
  const run = (work: () => void) => process.run(work);
  const disk = new DiskSession({ timers: world.time, random: world.diskRandom, conditions, run });
  process.recordSession = disk;
  let last: Promise<unknown> = Promise.resolve();
  return (write) => {
    const written = last.then(() => disk.sync(write));
    last = written.catch(() => {});
    return written;
  };
}
