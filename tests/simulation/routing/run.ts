import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { EventLoop } from "../event_loop.ts";
import { FaultInjector } from "../faults/fault_injector.ts";
import type { FaultKind } from "../faults/kinds.ts";
import { Random } from "../random.ts";
import { RecordDisks } from "../record_path/record_disks.ts";
import { drawScenario } from "../record_path/scenario.ts";
import { healAll } from "../recovery/recovery_check.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import { Supervisor } from "../supervisor.ts";
import { World } from "../world.ts";
import { ChangingSource } from "./changing_source.ts";
import { ROUTING_CHECKS, RoutingOracle } from "./oracle.ts";
import { Pod } from "./pod.ts";
import { Sinks } from "./sinks.ts";

const STORM_MS: Millis = 10_000;
const PATIENCE_MS: Millis = 60_000;
/** Shorter than the lease of a sink in a pod, which sends no heartbeats. */
const TURN_MS: Millis = 3_000;

/** These make a node lag behind the leader. */
const FAULTS: readonly FaultKind[] = [
  "pause",
  "partition",
  "one_way_partition",
  "slow_disk",
  "restart",
  "transfer_leadership",
];

const REQUIRED = [
  "addresses reused",
  "calls for another id refused",
  "pushes after a disabled pipeline",
  "pushes after a new pipeline",
  "pushes after a registration",
];

/** Simulates pushes right after changes, and services that get the address of a dead one. */
export async function simulateRouting(seed: number, tailLines = 60): Promise<RunResult> {
  const random = new Random(seed, "routing");
  const scenario = drawScenario(seed, {
    nodes: random.pick([1, 3, 3, 3]),
    faults: ["crash", ...FAULTS.filter(() => random.chance(0.5))],
    features: [],
    kvScale: 1,
  });
  const world = new World(scenario.settings);
  const loop = new EventLoop(world);
  const oracle = new RoutingOracle(world);
  const pods = [0, 1].map((number) => new Pod(world, number, oracle));
  const clients = [...pods, ...[0, 1].map((number) => new ChangingSource(world, number, oracle))];
  const sinks = new Sinks(world, oracle, pods);
  const disks = new RecordDisks(world, scenario);
  const supervisor = new Supervisor(world);
  const faults = new FaultInjector(world);
  world.invariants.push(supervisor);
  world.recordEnvironment = {
    buffer: { ...scenario.buffer, maxTotalRecords: 10_000, maxPerStage: 1_000 },
    limits: scenario.limits,
    openStore: (process) => disks.open(process),
    connect: (process) => sinks.connect(process),
  };

  async function run(work: Promise<unknown>): Promise<void> {
    let isDone = false;
    void work.then(() => isDone = true);
    await loop.runUntil(() => isDone, Infinity);
  }

  await loop.catchUnhandled(async () => {
    supervisor.startImmediately();
    // Until the cluster has its feature version.
    await run(sleep(world.time, 4_000));
    supervisor.delayRestarts();
    faults.start();
    for (const client of clients) client.start();
    await run(sleep(world.time, STORM_MS));
    faults.stop();
    healAll(world, supervisor);
    for (const client of clients) client.stop();
    await loop.runUntil(() => clients.every(({ isBusy }) => !isBusy), PATIENCE_MS);
    const deadline = world.now + PATIENCE_MS;
    while (oracle.missing.size > 0 && world.now < deadline && world.violation === undefined) {
      await run(Promise.all(pods.map((pod) => pod.runIdle(() => sleep(world.time, TURN_MS)))));
    }
    const [missing] = oracle.missing;
    if (missing !== undefined) world.fail(ROUTING_CHECKS.progress, `never arrives: ${missing}`);
    if (clients.some(({ isBusy }) => isBusy)) world.fail(ROUTING_CHECKS.progress, "a call hangs");
    world.onEnd();
  });
  return { ...resultOf(world, loop, tailLines), flag: "--routing" };
}

export function sweepRouting(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateRouting, required: REQUIRED }, seeds, onRun);
}
