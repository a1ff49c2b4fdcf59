/** Runs the real delivery of records on simulated machines. */
import { type Clock, ConveyorError, type Millis, type Timers } from "../../../lib/base/mod.ts";
import {
  ClusterRecords,
  Dispatcher,
  PipelineStatsReader,
  RecordRouter,
} from "../../../lib/delivery/mod.ts";
import type { Node } from "../../../lib/node/mod.ts";
import { MemoryRecordStore, type WriteScheduler } from "../../../lib/storage/mod.ts";
import type { Logger } from "../../../lib/telemetry/mod.ts";
import { DiskSession } from "../disk.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";

/** So small that sources have to wait sometimes. */
const BUFFER = { maxTotalRecords: 60, maxPerStage: 30, backpressureThreshold: 0.8 };

/** Shorter than usual, as the other times of a simulated run. */
const LIMITS = {
  initialBackoffMs: 20,
  maxBackoffMs: 200,
  coolDownMs: 20,
  coolDownMaxMs: 200,
  pollIntervalMs: 100,
};

const STOP_GRACE_MS: Millis = 1_000;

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
  const { machine: { recordDisk, nodeId } } = process;
  const rng = world.random(`records ${process.name}`);
  const plane = node.controlPlane;
  const system = { clock, timers: clock, rng, logger, plane, nodeId };
  const store = new MemoryRecordStore(recordDisk, scheduleInOrder(world, process));
  const records = await RecordRouter.start({ ...system, settings: BUFFER, store, onFatal });
  if (!process.isAlive) return;
  const dispatcher = Dispatcher.start({
    ...system,
    records,
    stepAccess: {
      files: { resolve: (path) => Promise.resolve(path) },
      http: { add: () => () => {} },
      env: () => undefined,
    },
    limits: LIMITS,
    connect: world.sink.connect(process),
  });
  const stats = new PipelineStatsReader(records, dispatcher);
  const readUsage = () => Promise.reject(new ConveyorError("unimplemented", "not simulated"));
  const cluster = new ClusterRecords({ ...system, records, dispatcher, stats, readUsage });
  const stop = async () => {
    await dispatcher.stop(STOP_GRACE_MS);
    await records.stop();
  };
  process.records = { router: records, cluster, stop };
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
