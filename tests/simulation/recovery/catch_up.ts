import type { Millis } from "../../../lib/base/mod.ts";
import type { RunUntil } from "../event_loop.ts";
import type { Operator } from "../operator.ts";
import type { World } from "../world.ts";
import { describeNodes, membersOf } from "./members.ts";

const LIMIT_MS: Millis = 15_000;

/**
 * While clients keep writing, a follower that is behind gets its snapshot and then the log after it,
 * even if the transfer takes longer than the leader needs for its next snapshot.
 */
export async function checkCatchUp(
  world: World,
  operator: Operator,
  runUntil: RunUntil,
): Promise<void> {
  const { ledger } = world;
  const { index } = ledger;
  const haveCaughtUp = () => {
    operator.cleanUp();
    return membersOf(world).every((process) => ledger.shadow(process).appliedFromLog >= index);
  };
  if (!await runUntil(haveCaughtUp, LIMIT_MS)) {
    world.fail("followers catch up under load", `${ledger.index} entries; ${describeNodes(world)}`);
  }
}
