import type { Millis } from "../../../lib/base/mod.ts";
import { crashProcess, stopProcess } from "../lifecycle.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";

/** Prefers the leader, whose faults have the most consequences. */
function pickProcess(world: World, random: Random): NodeProcess | undefined {
  const { leader, processes } = world;
  if (leader !== undefined && random.chance(0.4)) return leader;
  return processes.length === 0 ? undefined : random.pick(processes);
}

export function crash(world: World, random: Random): boolean {
  const process = pickProcess(world, random);
  if (process === undefined) return false;
  crashProcess(world, process, "crash");
  return true;
}

export function crashBetweenEffects(world: World, random: Random): boolean {
  const process = pickProcess(world, random);
  if (process === undefined) return false;
  process.effectsLeft = random.integer(1, 40);
  return true;
}

export function crashAll(world: World): boolean {
  for (const process of world.processes) crashProcess(world, process, "crash of all processes");
  return true;
}

export function restart(world: World, random: Random): boolean {
  const process = pickProcess(world, random);
  if (process === undefined || process.isStopping) return false;
  stopProcess(world, process)
    .catch((error) => world.fail("graceful shutdown succeeds", String(error)));
  return true;
}

export function pause(world: World, random: Random): boolean {
  const process = pickProcess(world, random);
  if (process === undefined) return false;
  const span = random.between(20, random.pick([200, 1_000, 5_000]));
  return pauseProcess(world, random, process, span);
}

export function pauseProcess(
  world: World,
  random: Random,
  process: NodeProcess,
  span: Millis,
): boolean {
  const { transport } = world.network;
  const resumed = () => transport.resume(process.nodeId);
  if (!process.pause(world.now, span, random.chance(0.5), resumed)) return false;
  world.trace.note(`${process.name} is paused for ${span.toFixed(0)} ms`);
  transport.pause(process.nodeId);
  return true;
}
