import type { Operator } from "../operator.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";
import { VOTERS_FOR_LOST_DISK } from "./fault.ts";

const MAX_MEMBERS = 6;

export function addNode({ ledger: { members } }: World, _: Random, operator: Operator): boolean {
  if (members.length === 0 || members.length >= MAX_MEMBERS) return false;
  void operator.add();
  return true;
}

/** Prefers the leader. Also requests removals that the cluster must refuse. */
export function removeNode(world: World, random: Random, operator: Operator): boolean {
  const { ledger: { members }, leader } = world;
  if (members.length < 2) return false;
  const id = leader !== undefined && random.chance(0.3) ? leader.nodeId : random.pick(members).id;
  // The leader notices only after a while that a node is gone.
  const isOtherLost = members.some((other) =>
    other.id !== id && world.machineOf(other.id)!.diskLosses > 0
  );
  if (isOtherLost && operator.remainingVoters.length <= VOTERS_FOR_LOST_DISK) return false;
  if (id === leader?.nodeId) world.coverage.count("removals of the leader");
  if (world.ledger.reference.offsets.ownedCount(id) > 0) {
    world.coverage.count("removals of a record owner");
  }
  void operator.remove(id, random.chance(0.3));
  return true;
}

export function transferLeadership({ ledger }: World, random: Random, operator: Operator): boolean {
  if (ledger.members.length < 2) return false;
  void operator.transfer(random.chance(0.5) ? random.pick(ledger.members).id : undefined);
  return true;
}
