import { TRANSPORT_LIMITS } from "../../../lib/base/mod.ts";
import type { Machine } from "../machine.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { faultDuration } from "./fault.ts";

function cut(world: World, from: Machine, to: Machine): void {
  world.network.cut(from.nodeId, to.nodeId);
}

/** Heals the network after a while, unless another fault changes it before. */
function scheduleHealing(
  world: World,
  random: Random,
  fault: string,
  span = faultDuration(world, random),
): void {
  world.trace.note(`network: ${fault}`);
  const { changeCount } = world.network;
  world.time.after(span, () => {
    if (world.network.changeCount !== changeCount) return;
    world.trace.note("network: healed");
    world.network.healAll();
  });
}

/** A new fault replaces the current one or adds to it. */
function healSometimes(world: World, random: Random): void {
  if (random.chance(0.6)) world.network.healAll();
}

export function partition(world: World, random: Random): boolean {
  const { activeMachines: machines } = world;
  if (machines.length === 1) return false;
  healSometimes(world, random);
  const order = random.shuffle(machines);
  const size = random.integer(1, order.length);
  const [left, right] = [order.slice(0, size), order.slice(size)];
  for (const a of left) {
    for (const b of right) {
      cut(world, a, b);
      cut(world, b, a);
    }
  }
  const ids = left.map(({ nodeId }) => `n${nodeId}`);
  scheduleHealing(world, random, `${ids} separated from the others`);
  return true;
}

export function oneWayPartition(world: World, random: Random): boolean {
  const { activeMachines: machines } = world;
  if (machines.length === 1) return false;
  healSometimes(world, random);
  const [one, ...others] = random.shuffle(machines);
  const kind = random.pick(["receives nothing", "cannot send", "cannot send to one node"]);
  for (const other of others) {
    if (kind === "receives nothing") cut(world, other, one!);
    else cut(world, one!, other);
    if (kind === "cannot send to one node") break;
  }
  scheduleHealing(world, random, `n${one!.nodeId} ${kind}`);
  return true;
}

export function isolatedLeader(world: World, random: Random): boolean {
  const { leader, activeMachines: machines } = world;
  if (leader === undefined || machines.length === 1) return false;
  healSometimes(world, random);
  const canSend = random.chance(0.3);
  for (const other of machines) {
    if (other === leader.machine) continue;
    cut(world, other, leader.machine);
    if (!canSend) cut(world, leader.machine, other);
  }
  const fault = canSend ? "receives nothing" : "is isolated";
  scheduleHealing(world, random, `leader n${leader.nodeId} ${fault}`);
  world.leaderStepsDown.onIsolated(leader);
  return true;
}

export function isolatedOwner(world: World, random: Random): boolean {
  const { activeMachines: machines, ledger, network, settings } = world;
  const owners = machines.filter(({ nodeId }) => ledger.reference.offsets.ownedCount(nodeId) > 0);
  if (owners.length === 0 || machines.length === 1 || network.isolation.hasCuts) return false;
  const owner = random.pick(owners);
  for (const other of machines) {
    if (other === owner) continue;
    cut(world, other, owner);
    cut(world, owner, other);
  }
  const span = settings.ownerTimeout + random.between(1, 2) * TRANSPORT_LIMITS.idleMs;
  scheduleHealing(world, random, `owner n${owner.nodeId} is isolated`, span);
  return true;
}

export function unreliableNetwork(world: World, random: Random): boolean {
  if (world.machines.length === 1) return false;
  world.network.conditions = {
    loss: random.between(0, 0.5),
    duplicate: random.between(0, 0.5),
    reorder: random.next(),
    delay: world.settings.network.delay,
    lateProbability: random.between(0, 0.3),
    maxLateness: random.between(10, 2_000),
  };
  world.trace.note("network: unreliable");
  world.time.after(faultDuration(world, random), () => {
    if (world.isHealed) return;
    world.network.conditions = world.settings.network;
    world.trace.note("network: reliable again");
  });
  return true;
}
