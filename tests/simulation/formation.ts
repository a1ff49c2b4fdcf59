import { EventLoop } from "./event_loop.ts";
import { FaultInjector } from "./faults/fault_injector.ts";
import { loseDisk } from "./lifecycle.ts";
import { Random } from "./random.ts";
import { isLed } from "./recovery/members.ts";
import { healAll } from "./recovery/recovery_check.ts";
import { drawSettings } from "./settings.ts";
import { resultOf, type RunResult } from "./simulation.ts";
import { Supervisor } from "./supervisor.ts";
import { World } from "./world.ts";

const FAULTS_MS = 15_000;
const RECOVERY_MS = 40_000;

/**
 * Simulates only the formation of a cluster, with faults and lost disks. Without lost disks a cluster
 * must be formed. After a lost disk all nodes may refuse, but there must never be two clusters, or one
 * with a member that did not agree to it.
 */
export async function simulateFormation(seed: number, tailLines = 60): Promise<RunResult> {
  const random = new Random(seed, "formation");
  const world = new World(drawSettings(seed, 0, {
    nodes: random.pick([3, 5]),
    faults: new Set([
      ...["crash", "partition", "one_way_partition", "unreliable_network"] as const,
      ...["pause", "slow_disk"] as const,
    ]),
    faultInterval: 700,
  }));
  const loop = new EventLoop(world);
  await loop.catchUnhandled(async () => {
    const supervisor = new Supervisor(world);
    world.invariants.push(supervisor);
    supervisor.startAll();
    const faults = new FaultInjector(world);
    faults.start();
    if (random.chance(0.5)) loseDisks(world, random);
    await loop.runUntil(() => false, FAULTS_MS);
    faults.stop();
    healAll(world, supervisor);
    const isFormed = await loop.runUntil(() => isLed(world), RECOVERY_MS);
    checkFormation(world, isFormed);
  });
  return resultOf(world, loop, tailLines);
}

/** Disks are lost at random times, before and after their nodes agree to a cluster. */
function loseDisks(world: World, random: Random): void {
  for (let count = random.integer(1, 3); count > 0; count--) {
    const machine = random.pick(world.machines);
    world.time.after(random.between(0, FAULTS_MS), () => loseDisk(world, machine));
  }
}

function checkFormation(world: World, isFormed: boolean): void {
  const hasLostDisk = world.machines.some(({ diskLosses }) => diskLosses > 0);
  world.coverage.count(isFormed ? "clusters formed" : "clusters not formed");
  if (hasLostDisk) {
    world.coverage.count(isFormed ? "formed after a lost disk" : "refused after a lost disk");
  }
  if (isFormed || hasLostDisk) return;
  world.fail("a cluster is formed", "no disk was lost, but no cluster is formed");
}
