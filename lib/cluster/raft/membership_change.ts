/** Plans membership changes. Each result differs from the current membership by one step. */
import { ConveyorError, type Incarnation, type NodeId } from "../../base/mod.ts";
import { AWAITED, findMember, isAwaited, quorum, voters } from "./membership.ts";
import type { Member, Membership } from "./types.ts";

export type MembershipChange =
  /** Adds a learner that has not started yet. */
  | { readonly type: "add"; readonly id: NodeId; readonly address: string }
  /** An added node has started for the first time. */
  | {
    readonly type: "start";
    readonly id: NodeId;
    readonly address: string;
    readonly incarnation: Incarnation;
  }
  /** Adds a worker, or changes its address. */
  | {
    readonly type: "join";
    readonly id: NodeId;
    readonly address: string;
    readonly incarnation: Incarnation;
  }
  /** Removes a worker that has stopped delivering, unless it may have the only copy of a record. */
  | { readonly type: "leave"; readonly id: NodeId }
  /** A learner has caught up. */
  | { readonly type: "promote"; readonly id: NodeId }
  /** With `keepsRecords`, the removal waits while the node may have the only copy of a record. */
  | { readonly type: "remove"; readonly id: NodeId; readonly keepsRecords?: boolean };

/**
 * Returns the members after the change; undefined if they are so already. Throws ConveyorError for a
 * change that contradicts them, or after which the voters that respond are no majority: such a cluster
 * could not even commit the change.
 */
export function changeMembers(
  membership: Membership,
  change: MembershipChange,
  isHealthy: (id: NodeId) => boolean,
): readonly Member[] | undefined {
  const { members } = membership;
  const member = findMember(membership, change.id);
  switch (change.type) {
    case "add":
      return member === undefined
        ? [...members, newMember(members, change)]
        : checkSameAddress(member, change.address);
    case "start":
      return startMember(members, member, change);
    case "join": {
      // A vanished worker can have the same address; the handshake tells them apart.
      const { id, address, incarnation } = change;
      const worker: Member = { id, address, incarnation, voter: false, worker: true };
      if (member === undefined) return [...members, worker];
      return member.worker && member.address !== address ? replace(members, worker) : undefined;
    }
    case "promote":
      if (member === undefined || member.voter || member.worker || isAwaited(member)) {
        return undefined;
      }
      return replace(members, { ...member, voter: true });
    case "leave":
    case "remove": {
      if (member === undefined) return undefined;
      const rest = members.filter(({ id }) => id !== change.id);
      if (member.voter) checkQuorum({ ...membership, members: rest }, member, isHealthy);
      return rest;
    }
  }
}

type Address = { readonly id: NodeId; readonly address: string };

function newMember(members: readonly Member[], { id, address }: Address): Member {
  const other = members.find((member) => member.address === address);
  if (other === undefined) return { id, address, incarnation: AWAITED, voter: false };
  const message = `node ${other.id} already has the address ${address}; give each node its own`;
  throw new ConveyorError("already_exists", message);
}

/** Repeating a change is no error. */
function checkSameAddress(member: Member, address: string): undefined {
  if (member.address === address) return undefined;
  throw new ConveyorError(
    "already_exists",
    `node ${member.id} is a member already, with the address ${member.address}; choose another id`,
  );
}

function startMember(
  members: readonly Member[],
  member: Member | undefined,
  { id, address, incarnation }: Extract<MembershipChange, { type: "start" }>,
): readonly Member[] | undefined {
  if (member?.incarnation === incarnation) return undefined;
  if (member !== undefined && isAwaited(member) && member.address === address) {
    return replace(members, { ...member, incarnation });
  }
  throw new ConveyorError("failed_precondition", `node ${id} at ${address} is not awaited`);
}

function replace(members: readonly Member[], changed: Member): readonly Member[] {
  return members.map((member) => member.id === changed.id ? changed : member);
}

function checkQuorum(
  after: Membership,
  { id }: Member,
  isHealthy: (id: NodeId) => boolean,
): void {
  const rest = voters(after);
  if (rest.length === 0) {
    throw new ConveyorError(
      "failed_precondition",
      `node ${id} is the only voter of the cluster and cannot be removed`,
    );
  }
  const absent = rest.filter((voter) => !isHealthy(voter));
  if (rest.length - absent.length >= quorum(after)) return;
  throw new ConveyorError(
    "failed_precondition",
    `without node ${id} the cluster would stop, because it could not reach a majority of the other ` +
      `voters: node ${absent.join(", ")} does not respond; start it again or remove it first`,
  );
}
