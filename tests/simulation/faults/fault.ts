import type { Millis } from "../../../lib/base/mod.ts";
import type { Operator } from "../operator.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";

/** With fewer voters, a lost disk stops the cluster for good. */
export const VOTERS_FOR_LOST_DISK = 3;

/** Injects a fault. Returns false if it does not apply now. */
export type Fault = (world: World, random: Random, operator: Operator) => boolean;

/** A random duration of a fault: mostly a few election timeouts, sometimes many. */
export function faultDuration(world: World, random: Random): Millis {
  const { electionTimeout } = world.settings.cluster;
  return electionTimeout * (random.chance(0.1) ? random.between(10, 30) : random.between(0.2, 6));
}
