import type { Machine, NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";

function intactMachines({ activeMachines }: World): Machine[] {
  return activeMachines.filter(({ diskLosses }) => diskLosses === 0);
}

/** Serving processes of machines that have not lost their disk. */
export function membersOf(world: World): readonly NodeProcess[] {
  return intactMachines(world).flatMap(({ process }) => process?.isServing ? [process] : []);
}

/** Whether all members serve and follow the same ready leader. */
export function isLed(world: World): boolean {
  const { leader } = world;
  const members = membersOf(world);
  return members.length === intactMachines(world).length && leader?.status.ready === true &&
    members.every(({ status }) =>
      status.leader === leader.nodeId && status.term === leader.status.term
    );
}

/** Whether all removals are complete, and all nodes that were started vote. */
export function areMembersSettled(world: World): boolean {
  const { members, reference } = world.ledger;
  return members.every(({ id }) => !reference.removedNodes.has(id)) &&
    intactMachines(world).every(({ nodeId }) =>
      members.some(({ id, voter }) => id === nodeId && voter)
    );
}

export function describeNodes(world: World): string {
  return world.activeMachines.map(({ nodeId, process, diskLosses }) => {
    if (diskLosses > 0) return `n${nodeId} lost its disk`;
    if (process === undefined || !process.isAlive) return `n${nodeId} is down`;
    const { role, term, leader } = process.status;
    const { applied } = world.ledger.shadow(process);
    return `n${nodeId} is ${role} of term ${term}, leader ${leader}, applied ${applied}, voters ${process.voters}`;
  }).join("; ");
}
