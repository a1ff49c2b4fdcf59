import { loseDisk } from "../lifecycle.ts";
import type { Operator } from "../operator.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { faultDuration, VOTERS_FOR_LOST_DISK } from "./fault.ts";

export function slowDisk(world: World, random: Random): boolean {
  const { diskConditions, nodeId } = random.pick(world.activeMachines);
  diskConditions.delay = random.between(20, 300);
  world.trace.note(`disk of n${nodeId} is slow: ${diskConditions.delay.toFixed(0)} ms`);
  world.time.after(faultDuration(world, random), () => {
    if (!world.isHealed) diskConditions.delay = world.settings.disk.delay;
  });
  return true;
}

/** Some hangs are long enough that a leader must step down, or that the node must stop. */
export function hungDisk(world: World, random: Random): boolean {
  const { leader, activeMachines, now, settings } = world;
  if (activeMachines.some(({ diskConditions }) => (diskConditions.hangsUntil ?? 0) > now)) {
    return false;
  }
  const { diskConditions, nodeId } = leader !== undefined && random.chance(0.6)
    ? leader.machine
    : random.pick(activeMachines);
  const span = random.between(0, 2 * settings.limits.writeMs);
  diskConditions.hangsUntil = now + span;
  world.trace.note(`disk of n${nodeId} hangs for ${span.toFixed(0)} ms`);
  return true;
}

export function diskFailure(world: World, random: Random): boolean {
  const { diskConditions, nodeId } = random.pick(world.activeMachines);
  diskConditions.failure = 0.5;
  world.trace.note(`disk of n${nodeId} fails`);
  world.time.after(random.between(5, 100), () => {
    diskConditions.failure = 0;
  });
  return true;
}

export function wallClockJump(world: World, random: Random): boolean {
  const { skew, nodeId } = random.pick(world.activeMachines);
  const offset = random.between(-1, 1) * random.pick([1_000, 60_000, 7_200_000]);
  world.trace.note(`wall clock of n${nodeId} jumps by ${offset.toFixed(0)} ms`);
  skew.wallError += offset;
  return true;
}

/** At most one lost disk in a run, and only after the cluster is formed. */
export function lostDisk(world: World, random: Random, operator: Operator): boolean {
  const { activeMachines: machines } = world;
  const isFormed = machines.every(({ identity }) => identity.get().clusterId !== undefined);
  const hasLostDisk = world.machines.some(({ diskLosses }) => diskLosses > 0);
  const hasSpareVoter = operator.remainingVoters.length >= VOTERS_FOR_LOST_DISK;
  if (!hasSpareVoter || !isFormed || hasLostDisk) return false;
  loseDisk(world, random.pick(machines));
  return true;
}
