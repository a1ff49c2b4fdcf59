/** Starts, crashes and stops the real node on simulated machines. */
import { ConveyorError, FatalError } from "../../lib/base/mod.ts";
import { RemovedWorkerError, startNode } from "../../lib/cluster/node/mod.ts";
import type { Logger } from "../../lib/base/telemetry/mod.ts";
import { DiskSession } from "./disk.ts";
import { type Machine, NodeProcess } from "./machine.ts";
import { startRecords } from "./records/start_records.ts";
import { SkewedClock } from "./skewed_clock.ts";
import { openStores } from "./stores.ts";
import type { World } from "./world.ts";

export function startProcess(world: World, machine: Machine): NodeProcess {
  const { time, trace, settings } = world;
  const process = new NodeProcess(machine, ++machine.processCount, time, time.monotonic());
  machine.process = process;
  trace.note(`${process.name} starts`);
  const random = world.random(`process ${process.name}`);
  const run = (work: () => void) => process.run(work);
  const { diskConditions: conditions } = machine;
  process.disk = new DiskSession({ timers: time, random: world.diskRandom, conditions, run });
  const clock = process.clock = new SkewedClock(time, machine.skew, random.between(0, 1e6), run);
  const log = (level: string) => (message: string, fields = {}) => {
    trace.note(`${process.name} ${level}: ${message} ${JSON.stringify(fields)}`);
    world.onLog(process, message, fields);
  };
  const logger = createLogger(log);
  const { address, nodeId, incarnation } = machine;
  const port = world.network.transport.open({
    address,
    nodeId,
    incarnation,
    runInbound: run,
    onRefused: (by, { message }) => trace.note(`n${by} refuses ${process.name}: ${message}`),
    onFailure: (error) => onFatal(world, process, error),
  });
  startNode({
    stores: openStores(world, process),
    port,
    peers: machine.peers.map(({ address }) => address),
    backup: machine === world.machines[0] ? world.oldCluster?.backup : undefined,
    settings: settings.cluster,
    limits: settings.limits,
    clock,
    timers: clock,
    rng: random,
    logger,
    onFatal: (error) => onFatal(world, process, error),
    onRemoved: () => onRemoved(world, process),
    signal: new AbortController().signal,
    ownerTimeoutMs: settings.ownerTimeout,
    probe: (effect) => {
      if (!process.isAlive) return;
      if (--process.effectsLeft <= 0) return crashProcess(world, process, "between two effects");
      world.onEffect(process, effect);
    },
  }).then(
    (node) => {
      if (!process.isAlive) return;
      process.node = node;
      world.coverage.count("starts");
      if (!settings.records) return;
      const options = {
        clock,
        logger,
        onFatal: (error: unknown) => onFatal(world, process, error),
      };
      return startRecords(world, process, node, options).catch(options.onFatal);
    },
    (error) => onFatal(world, process, error),
  );
  return process;
}

function createLogger(log: (level: string) => (message: string, fields?: object) => void): Logger {
  return {
    debug: () => {},
    info: log("info"),
    warn: log("warn"),
    error: log("error"),
    child: () => createLogger(log),
    enabled: () => true,
  };
}

/** Ends the process immediately. Its machine keeps all synced data. */
export function crashProcess(world: World, process: NodeProcess, reason: string): void {
  if (!process.isAlive) return;
  world.trace.note(`${process.name} exits: ${reason}`);
  world.network.transport.crash(process.nodeId);
  world.onExit(process);
  process.kill();
}

/** Shuts the node down gracefully. */
export async function stopProcess(world: World, process: NodeProcess): Promise<void> {
  const { node } = process;
  if (!process.isAlive || node === undefined) {
    return crashProcess(world, process, "stopped during its start");
  }
  world.trace.note(`${process.name} stops`);
  process.isStopping = true;
  await process.records?.stop();
  await node.stop();
  crashProcess(world, process, "stopped");
}

/** Crashes the machine's process and replaces its disk by an empty one. */
export function loseDisk(world: World, machine: Machine): void {
  world.trace.note(`n${machine.nodeId} loses its disk`);
  if (machine.process !== undefined) crashProcess(world, machine.process, "lost disk");
  machine.replaceDisk();
  // Without peers, a node that began alone would form another cluster.
  if (machine.peers.length === 0) {
    machine.peers = world.machines.filter((other) => other !== machine);
  }
}

/** Crashes the machine's process for good. */
export function switchOff(world: World, machine: Machine): void {
  machine.isOff = true;
  if (machine.process !== undefined) crashProcess(world, machine.process, "switched off");
}

function onRemoved(world: World, process: NodeProcess): void {
  if (!process.isAlive) return;
  world.membershipChanges.onRemoved(process);
  process.machine.isOff = true;
  if (process.isStopping) return;
  if (process.machine.isWorker) crashProcess(world, process, "removed");
  else void stopProcess(world, process);
}

function onFatal(world: World, process: NodeProcess, error: unknown): void {
  if (!process.isAlive) return;
  // A real worker would join again with a new id, but a simulated machine has only one.
  if (error instanceof RemovedWorkerError) return switchOff(world, process.machine);
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  world.trace.note(`${process.name} fails: ${message}`);
  process.fatalError = error instanceof FatalError ? error : new FatalError(message);
  if (!isExpected(world, process, error)) {
    world.fail("nodes stop themselves only for a reason", `${process.name}: ${message}`);
  }
  crashProcess(world, process, "fatal error");
}

/** Nodes stop after failed or hung writes and after a lost disk, and can be refused while they join. */
function isExpected(world: World, process: NodeProcess, error: unknown): boolean {
  const { disk, machine } = process;
  if (disk?.hasFailed === true || world.hungDisks.hasTimedOut(process)) return true;
  // A failed write of records is fatal during a start, and if its repair cannot read.
  const isUnrepairable = process.records === undefined || `${error}`.includes("cannot read");
  if (isUnrepairable && `${error}`.includes("simulated")) return true;
  if (!(error instanceof FatalError || error instanceof ConveyorError)) return false;
  if (machine.diskLosses > 0) return true;
  if (machine.identity.get().clusterId !== undefined) return false;
  // The peers that respond may be behind, or may still be joining themselves.
  return world.hasChangedMembers ||
    world.machines.some(({ diskLosses }) => diskLosses > 0);
}
